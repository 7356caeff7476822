package grovekeeper;

import static grovekeeper.Fixtures.*;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.*;

import grovekeeper.GroveException.Code;
import grovekeeper.junit.GroveExtension;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Futures, concurrent updates and counters. */
@Timeout(60)
@SuppressWarnings("try")
class AsyncZnodesTest {
    @RegisterExtension
    static final GroveExtension replica = new GroveExtension();

    private static GroveClient connect() throws InterruptedException {
        return builder(replica.endpoints()).connect();
    }

    /** Holds up the client's ordered calls until the result is released. */
    private static Semaphore blockQueue(GroveClient grove, String path) {
        var gate = new Semaphore(0);
        grove.async().update(path, old -> {
            gate.acquireUninterruptibly();
            return bytes("");
        });
        return gate;
    }

    private static Code codeOf(CompletableFuture<?> future) {
        return ((GroveException)
                        assertThrows(ExecutionException.class, future::get).getCause())
                .code();
    }

    @Test
    void callsTakeEffectInOrderWithTheirOriginalDataAndDespiteAFailure() throws Exception {
        try (var grove = connect()) {
            Semaphore gate = blockQueue(grove, "/order");
            var failed = grove.async().delete("/order/absent");
            byte[] buffer = new byte[1];
            List<CompletableFuture<Node>> reads = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                buffer[0] = (byte) i;
                grove.async().set("/order", buffer, i);
                reads.add(grove.async().get("/order"));
            }
            gate.release();
            assertEquals(Code.NONODE, codeOf(failed));
            for (int i = 0; i < 20; i++) {
                assertArrayEquals(new byte[] {(byte) i}, reads.get(i).get().data());
            }
        }
    }

    @Test
    void callbacksMayWaitForLaterCalls() throws Exception {
        try (var grove = connect()) {
            Semaphore gate = blockQueue(grove, "/nested");
            List<CompletableFuture<Node>> results = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                results.add(grove.async()
                        .exists("/")
                        .thenApply(stat -> grove.async().get("/nested").join()));
            }
            gate.release();
            for (var result : results) {
                assertEquals("/nested", result.get().path());
            }
        }
    }

    @Test
    void aReleaseWaitsForQueuedWritesAndALostLockRefusesNewOnes() throws Exception {
        try (var grove = connect()) {
            Semaphore gate = blockQueue(grove, "/fenced");
            Lock lock = grove.lock("/fenced-lock");
            var write = grove.async().multi(Op.check(lock), Op.create("/fenced/a", bytes("")));
            Blocked release = Blocked.start(() -> {
                lock.close();
                return null;
            });
            gate.release();
            assertEquals("/fenced/a", write.get().get(1).path());
            release.result().get();

            Lock lost = grove.lock("/fenced-lock");
            grove.delete(lost.node());
            eventually(() -> !lost.isHeld());
            assertEquals(Code.LOCKEXPIRED, codeOf(grove.async().delete("/fenced/a")));
        }
    }

    @Test
    void aCancelledWriteNeverFollowsALaterOne() throws Exception {
        try (var relay = new Relay(replica.endpoints());
                var grove = builder(relay.endpoints()).connect()) {
            Semaphore gate = blockQueue(grove, "/cancelled");
            grove.async().put("/cancelled/queued", bytes("")).cancel(false);
            gate.release();
            assertEquals(List.of(), grove.async().children("/cancelled").get());

            Connection connection = grove.core.requests.calls.failover.connection(grove.deadline());
            relay.silenceConnections();
            var sent = grove.async().put("/cancelled", bytes("old"));
            eventually(() -> connection.unansweredBytes.get() > 0 || connection.closed.isDone());
            sent.cancel(false);
            grove.put("/cancelled", bytes("new"));
            assertEquals("new", grove.async().get("/cancelled").get().text());
        }
    }

    @Test
    void aFullQueueBlocksTheCallerAndClosingFlushesIt() throws Exception {
        var grove = connect();
        Semaphore gate = blockQueue(grove, "/full");
        var accepted = new AtomicInteger();
        Blocked producer = Blocked.start(() -> {
            while (accepted.get() < 30) {
                // After the gate has opened, a write can be sent before it is cancelled.
                String path = accepted.get() < 20 ? "/full" : "/full-later";
                grove.async().put(path, new byte[1_000_000]).cancel(false);
                accepted.incrementAndGet();
            }
            return null;
        });
        eventually(() -> accepted.get() == 20);
        assertFalse(producer.result().isDone());
        gate.release();
        producer.result().get();
        var last = grove.async().put("/full", bytes("last"));
        grove.close();
        assertEquals(1, last.get().version());
        assertEquals(Code.CLOSED, codeOf(grove.async().get("/full")));
    }

    @Test
    void concurrentUpdatesOfOneClientTakeTurns() throws Exception {
        var attempts = new AtomicInteger();
        try (var grove = connect()) {
            List<CompletableFuture<Node>> updates = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                updates.add(grove.async().unordered().update("/turns", old -> {
                    attempts.incrementAndGet();
                    return bytes(Integer.toString(old == null ? 1 : Integer.parseInt(new String(old, UTF_8)) + 1));
                }));
            }
            updates.forEach(CompletableFuture::join);
            assertEquals(100, grove.counter("/turns").value());
            // An update that stalls for a second loses its turn.
            assertTrue(attempts.get() < 150, attempts::toString);
        }
    }

    @Test
    void aCounterIsDecimalText() throws Exception {
        try (var grove = connect()) {
            Counter counter = grove.counter("/counts/visits");
            assertEquals(List.of(0L, 11L, -1L), List.of(counter.value(), counter.add(11), counter.add(-12)));
            assertEquals("-1", grove.get("/counts/visits").text());
            assertThrows(ArithmeticException.class, () -> counter.add(Long.MIN_VALUE));
            grove.set("/counts/visits", bytes("many"));
            assertMentions("decimal integer", assertFails(Code.BADARGUMENTS, () -> counter.add(1)));
        }
    }
}
