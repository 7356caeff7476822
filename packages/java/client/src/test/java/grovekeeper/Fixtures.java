package grovekeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import grovekeeper.GroveException.Code;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.function.Executable;

/** Clients, threads and assertions for the tests. */
final class Fixtures {
    private Fixtures() {}

    static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    static GroveBuilder builder(List<String> endpoints) {
        return new GroveBuilder(Map.of()).endpoints(String.join(",", endpoints));
    }

    static GroveException assertFails(Code code, Executable call) {
        GroveException error = assertThrows(GroveException.class, call);
        assertEquals(code, error.code(), error::getMessage);
        return error;
    }

    static void assertMentions(String expected, Throwable error) {
        assertTrue(error.getMessage().contains(expected), error::getMessage);
    }

    static void eventually(Callable<Boolean> condition) throws Exception {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (!condition.call()) {
            assertTrue(System.nanoTime() < end, "the condition did not become true");
            Thread.sleep(10);
        }
    }

    /** A call that blocks on a thread of its own. */
    record Blocked(Thread thread, FutureTask<?> result) {
        static Blocked start(Callable<?> call) throws Exception {
            var result = new FutureTask<>(call);
            var thread = new Thread(result);
            thread.setDaemon(true);
            thread.start();
            eventually(() -> thread.getState() == Thread.State.TIMED_WAITING || result.isDone());
            return new Blocked(thread, result);
        }

        /** Returns the call's exception. The limit allows for the release of a lock node in an outage. */
        Throwable failure() {
            return assertThrows(ExecutionException.class, () -> result.get(10, TimeUnit.SECONDS))
                    .getCause();
        }
    }
}
