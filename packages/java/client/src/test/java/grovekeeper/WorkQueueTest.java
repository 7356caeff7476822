package grovekeeper;

import static grovekeeper.Fixtures.*;
import static org.junit.jupiter.api.Assertions.*;

import grovekeeper.junit.GroveExtension;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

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
}
