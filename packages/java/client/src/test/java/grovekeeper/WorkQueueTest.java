package grovekeeper;

import static grovekeeper.Fixtures.*;
import static org.junit.jupiter.api.Assertions.*;

import grovekeeper.GroveException.Code;
import grovekeeper.junit.GroveExtension;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(60)
class WorkQueueTest {
    @RegisterExtension
    static final GroveExtension replica = new GroveExtension();

    @Test
    void operationsTakeEffectOnlyWithTheCompletion() throws Exception {
        try (var grove = builder(replica.endpoints()).connect()) {
            WorkQueue queue = grove.queue("/once");
            grove.create("/results", bytes(""));
            Op result = Op.create("/results/r-", bytes(""), CreateOption.SEQUENTIAL);
            queue.put(bytes("a"));
            queue.put(bytes("later"), 0, Duration.ofHours(1));
            assertThrows(
                    IOException.class,
                    () -> queue.tryTake(Duration.ZERO, item -> {
                        item.onCompletion(result);
                        throw new IOException();
                    }));
            assertThrows(
                    GroveException.NoNode.class,
                    () -> queue.take(item -> item.onCompletion(result, Op.check("/missing", 0))));
            assertThrows(
                    GroveException.LockLost.class,
                    () -> queue.take(item -> {
                        item.onCompletion(result);
                        grove.delete(
                                "/once/taken/" + grove.children("/once/taken").get(0));
                    }));
            assertEquals(2, queue.size());
            queue.take(item -> {
                assertArrayEquals(bytes("a"), item.data());
                assertEquals(4, item.attempt());
                item.onCompletion(result);
            });
            assertEquals(1, grove.children("/results").size());
            assertEquals(1, queue.size());
            assertFalse(queue.tryTake(Duration.ZERO, item -> fail("the item is not due")));
            assertEquals(List.of(), grove.ephemerals("/once"));
        }
    }

    @Test
    void aFailedItemWaitsForTheChosenBackoff() throws Exception {
        try (var grove = builder(replica.endpoints()).connect()) {
            WorkQueue queue = grove.queue("/backoff").withRetryDelay(Duration.ofHours(1), Duration.ofHours(2));
            queue.put(bytes("a"));
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThrows(
                        IOException.class,
                        () -> queue.take(item -> {
                            throw new IOException();
                        }));
            }
            assertFalse(queue.tryTake(Duration.ofMillis(500), item -> fail("the item is not due")));
            assertThrows(
                    IllegalArgumentException.class, () -> queue.withRetryDelay(Duration.ofHours(1), Duration.ZERO));
        }
    }

    @Test
    void anItemIsRenewedWhileItsHandlerRuns() throws Exception {
        try (var grove = builder(replica.endpoints()).connect()) {
            WorkQueue queue = grove.queue("/renewed");
            queue.put(bytes("a"));
            queue.take(item -> {
                Claim claim = grove.core.guard.held.iterator().next().claim;
                Moment first = claim.validUntil;
                eventually(() -> !claim.validUntil.equals(first));
                assertArrayEquals(bytes("a"), item.data());
            });
            assertEquals(0, queue.size());
        }
    }

    @Test
    void aHandBackAndAnInterruptCountNoAttempt() throws Exception {
        try (var grove = builder(replica.endpoints()).connect()) {
            WorkQueue queue = grove.queue("/handed-back").withMaxAttempts(1);
            queue.put(bytes("a"));
            queue.take(item -> {
                item.onCompletion(Op.create("/handed-back/result", bytes("")));
                item.handBack();
                assertFalse(item.isHeld());
            });
            List<WorkQueue.Handler<Exception>> endings = List.of(
                    item -> {
                        item.handBack();
                        throw new IOException();
                    },
                    _ -> Thread.currentThread().interrupt(),
                    _ -> {
                        throw new IOException(new InterruptedException());
                    });
            for (var ending : endings) {
                Exception e = assertThrows(Exception.class, () -> queue.tryTake(Duration.ZERO, ending));
                assertTrue(e instanceof IOException || e instanceof InterruptedException, e::toString);
            }
            assertTrue(queue.tryTake(Duration.ZERO, item -> assertEquals(1, item.attempt())));
            assertTrue(grove.exists("/handed-back/result").isEmpty());
            assertEquals(Set.of(), grove.core.itemClaims);
        }
    }

    @Test
    void anOverdueItemIsLostWithTheTimeoutAsItsCause() throws Exception {
        try (var grove = builder(replica.endpoints()).connect()) {
            WorkQueue queue = grove.queue("/overdue").withProcessingTimeout(Duration.ofMillis(300));
            queue.put(bytes("a"));
            var lost = assertThrows(
                    GroveException.LockLost.class,
                    () -> queue.take(item -> {
                        assertMentions(
                                "processing timeout",
                                item.whenLost().toCompletableFuture().get());
                        grove.put("/unrelated", bytes(""));
                        throw new IOException();
                    }));
            assertInstanceOf(IOException.class, lost.getCause());
            assertTrue(queue.tryTake(Duration.ZERO, item -> assertEquals(2, item.attempt())));
        }
    }

    @Test
    void theRenewalOfAnItemIsNotLimitedByItsProcessingTimeout() throws Exception {
        try (var grove = builder(replica.endpoints())
                .sessionTimeout(Duration.ofSeconds(30))
                .connect()) {
            WorkQueue queue = grove.queue("/capped").withProcessingTimeout(Duration.ofSeconds(5));
            queue.put(bytes("a"));
            // The client's locks depend on this validity whenever it is the item's turn to be renewed.
            queue.take(item -> assertTrue(item.claim.validUntil.remaining().toSeconds() > 5));
        }
    }

    @Test
    void workInterruptsAnOverdueHandlerAndCountsEveryException() throws Exception {
        try (var grove = builder(replica.endpoints()).connect()) {
            WorkQueue queue = grove.queue("/work").withProcessingTimeout(Duration.ofSeconds(2));
            queue.put(bytes("a"));
            var errors = new LinkedBlockingQueue<Throwable>();
            var interrupted = new CompletableFuture<Thread>();
            var worker = new FutureTask<>(() -> {
                queue.work(1, Duration.ofSeconds(10), errors::add, item -> {
                    if (item.attempt() == 1) {
                        assertThrows(InterruptedException.class, () -> Thread.sleep(Long.MAX_VALUE));
                        interrupted.complete(Thread.currentThread());
                    } else if (item.attempt() == 2) {
                        throw new InterruptedException("not caused by a stop");
                    }
                });
                return Thread.currentThread().isInterrupted();
            });
            Thread thread = Thread.startVirtualThread(worker);
            eventually(() -> queue.size() == 0);
            thread.interrupt();
            assertTrue(worker.get());
            assertTrue(interrupted.get().isVirtual());
            assertEquals(
                    List.of(GroveException.LockLost.class, InterruptedException.class),
                    errors.stream().map(Throwable::getClass).toList());
        }
    }

    @Test
    void aHandlerMayCloseTheClient() throws Exception {
        try (var grove = builder(replica.endpoints()).connect()) {
            WorkQueue queue = grove.queue("/closed").withMaxAttempts(1);
            queue.put(bytes("a"));
            var closing = builder(replica.endpoints()).connect();
            closing.queue("/closed").withMaxAttempts(1).work(3, _ -> closing.close());
            assertTrue(queue.tryTake(Duration.ZERO, item -> assertEquals(1, item.attempt())));
        }
    }

    @Test
    void invalidArgumentsEndWorkAtOnce() throws Exception {
        try (var grove = builder(replica.endpoints()).connect()) {
            WorkQueue queue = grove.queue("/invalid");
            WorkQueue.Handler<RuntimeException> handler = _ -> fail("the queue is empty");
            assertFails(Code.BADARGUMENTS, () -> grove.queue("relative").work(3, handler));
            assertFails(Code.BADARGUMENTS, () -> queue.withMaxAttempts(-1).work(handler));
            assertThrows(IllegalArgumentException.class, () -> queue.work(0, handler));
            assertThrows(IllegalArgumentException.class, () -> queue.withProcessingTimeout(Duration.ofDays(25)));
        }
    }
}
