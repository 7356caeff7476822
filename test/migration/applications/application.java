import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/**
 * An application that keeps working during a migration. It reads one command per line from standard input, and replies with one line of
 * tab-separated NAME=VALUE pairs. A failed check ends the process with exit code 1. See application.ts for the other side.
 */
abstract class Application {
    private static final long WAIT_NANOS = 120_000_000_000L;

    /** Connects, and starts the load. */
    abstract void start() throws Exception;

    /** Returns the session IDs and the leaders, which the migration must not change. */
    abstract Map<String, Object> identity() throws Exception;

    /** Returns the number of acknowledged writes. */
    abstract long acknowledged();

    /** Stops the load, checks that no acknowledged write was lost, and returns measurements. */
    abstract Map<String, Object> audit() throws Exception;

    /** Checks operations that need working watches. They may change the leaders. */
    abstract void exercise() throws Exception;

    /** Called before and after each switch. Returns the measurements since the previous call. */
    Map<String, Object> mark() {
        return Map.of();
    }

    final void serve() {
        PrintStream replies = System.out;
        System.setOut(System.err);
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            if (thread.getName().equals("load")) Runtime.getRuntime().halt(1);
        });
        try (BufferedReader commands = new BufferedReader(new InputStreamReader(System.in))) {
            for (String command; (command = commands.readLine()) != null; ) {
                StringJoiner reply = new StringJoiner("\t");
                new TreeMap<>(execute(command)).forEach((name, value) -> reply.add(name + "=" + value));
                replies.println(reply);
            }
        } catch (Throwable failure) {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
        Runtime.getRuntime().halt(0);
    }

    private Map<String, Object> execute(String command) throws Exception {
        switch (command) {
            case "identity": return identity();
            case "progress": return Map.of("acknowledged", acknowledged());
            case "audit": return audit();
            case "start": start(); break;
            case "mark": return mark();
            case "exercise": exercise(); break;
            default: throw new IllegalArgumentException("unknown command " + command);
        }
        return Map.of();
    }

    static void check(boolean condition, String failure) {
        if (!condition) throw new AssertionError(failure);
    }

    static void await(String description, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + WAIT_NANOS;
        while (!condition.call()) {
            check(System.nanoTime() < deadline, "timed out waiting until " + description);
            Thread.sleep(50);
        }
    }

    /** Repeats a step on its own thread. An exception ends the process. */
    static final class Load {
        interface Step {
            void run() throws Exception;
        }

        private final Thread thread;
        private volatile boolean isStopped;

        Load(long pauseMs, Step step) {
            thread = new Thread(() -> {
                try {
                    while (!isStopped) {
                        step.run();
                        Thread.sleep(pauseMs);
                    }
                } catch (Exception failure) {
                    throw new IllegalStateException(failure);
                }
            }, "load");
            thread.start();
        }

        void stop() throws InterruptedException {
            isStopped = true;
            thread.join();
        }
    }
}
