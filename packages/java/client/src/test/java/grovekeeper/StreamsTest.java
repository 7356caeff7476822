package grovekeeper;

import static grovekeeper.Fixtures.*;
import static org.junit.jupiter.api.Assertions.*;

import grovekeeper.GroveException.Code;
import grovekeeper.junit.GroveExtension;
import java.io.IOException;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Watches and caches in numbers, and their listeners. */
@Timeout(60)
@SuppressWarnings("try")
class StreamsTest {
    @RegisterExtension
    static final GroveExtension replica = new GroveExtension();

    @SuppressWarnings("unchecked")
    private static <E extends Throwable> void throwUndeclared(Throwable error) throws E {
        throw (E) error;
    }

    @Test
    void unreadWatchesShareAMemoryLimitAndMissNothing() throws Exception {
        try (var grove = builder(replica.endpoints()).connect()) {
            List<Watch> watches = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                watches.add(grove.watch("/unread"));
            }
            List<Long> written = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                written.add(grove.put("/unread", new byte[300_000]).mzxid());
            }
            Streams streams = grove.core.streams;
            for (Watch watch : watches) {
                assertEquals(
                        written,
                        List.of(
                                watch.take().zxid(),
                                watch.take().zxid(),
                                watch.take().zxid()));
                streams.locked(() -> assertTrue(streams.unreadBytes <= Streams.UNREAD_BYTES_MAX));
            }
            watches.forEach(Watch::close);
            streams.locked(() -> assertEquals(0, streams.unreadBytes));
        }
    }

    @Test
    void cachesWithASlowHeartbeatStillLeaveASilentConnection() throws Exception {
        try (var relay = new Relay(replica.endpoints());
                var grove = builder(relay.endpoints()).connect();
                var other = builder(replica.endpoints()).connect()) {
            var changes = new CountDownLatch(20);
            List<Cache> caches = new ArrayList<>();
            for (int i = 0; i < 30; i++) {
                caches.add(grove.cache("/many", (path, node) -> changes.countDown()));
            }
            caches.subList(0, 10).forEach(Cache::close);
            relay.silenceConnections();
            other.put("/many", bytes(""));
            assertTrue(changes.await(15, TimeUnit.SECONDS));
        }
    }

    @Test
    void aHolderSeesThePreviousHoldersWritesInACacheWhoseListenerIsBlocked() throws Exception {
        try (var grove = builder(replica.endpoints()).connect();
                var other = builder(replica.endpoints()).connect()) {
            var unblocked = new Semaphore(0);
            var reported = new LinkedBlockingQueue<String>();
            Cache cache = grove.cache("/handover", (path, node) -> {
                reported.add(node.orElseThrow().text());
                unblocked.acquireUninterruptibly();
            });
            other.put("/handover", bytes("blocking"));
            assertEquals("blocking", reported.take());
            List<String> values = List.of("a", "b", "c");
            for (String value : values) {
                try (var previous = other.lock("/handover-lock")) {
                    other.put("/handover", bytes(value));
                }
                try (var lock = grove.lock("/handover-lock")) {
                    Thread.currentThread().interrupt();
                    assertEquals(value, cache.get("/handover").orElseThrow().text());
                    assertTrue(Thread.interrupted());
                }
            }
            unblocked.release(4);
            assertEquals(values, List.of(reported.take(), reported.take(), reported.take()));
        }
    }

    @Test
    void aListenerThatAcquiresALockSeesThePreviousHoldersWrites() throws Exception {
        try (var grove = builder(replica.endpoints()).connect();
                var other = builder(replica.endpoints()).connect()) {
            var cache = new CompletableFuture<Cache>();
            var seen = new CompletableFuture<List<String>>();
            cache.complete(grove.cache(
                    "/nested",
                    (path, node) -> assertDoesNotThrow(() -> {
                        try (var lock = grove.lock("/nested-lock")) {
                            seen.complete(cache.get().children("/nested").stream()
                                    .map(Node::path)
                                    .toList());
                        }
                    })));
            try (var previous = other.lock("/nested-lock")) {
                other.put("/nested", bytes(""));
                other.put("/nested/last", bytes(""));
            }
            assertEquals(List.of("/nested/last"), seen.get());
        }
    }

    @Test
    void aCacheKeepsItsStateIfAnOutageFollowsAGrant() throws Exception {
        try (var relay = new Relay(replica.endpoints());
                var grove = builder(relay.endpoints())
                        .sessionTimeout(Duration.ofSeconds(4))
                        .connect()) {
            grove.put("/outage", bytes("kept"));
            Cache cache = grove.cache("/outage");
            grove.lock("/outage-lock");
            relay.silence();
            assertEquals("kept", cache.get("/outage").orElseThrow().text());
            relay.resume();
        }
    }

    @Test
    void aCacheShowsOwnWritesAfterSyncWhateverItsListenerThrows() throws Exception {
        var errors = new ArrayDeque<>(List.of(new StackOverflowError(), new IOException(), new InterruptedException()));
        try (var grove = builder(replica.endpoints()).connect()) {
            Cache cache = grove.cache("/own", (path, node) -> throwUndeclared(errors.remove()));
            for (String value : List.of("a", "b", "c", "d")) {
                grove.put("/own", bytes(value));
                cache.sync();
                assertEquals(value, cache.get("/own").orElseThrow().text());
            }
            grove.delete("/own");
            grove.put("/elsewhere", bytes(""));
            cache.sync();
            assertEquals(List.of(), cache.nodes());
            cache.close();
            grove.put("/own", bytes(""));
            assertFails(Code.CLOSED, cache::sync);
        }
    }
}
