package grovekeeper;

import static grovekeeper.Fixtures.*;
import static org.junit.jupiter.api.Assertions.*;

import grovekeeper.GroveException.Code;
import grovekeeper.junit.GroveExtension;
import java.io.IOException;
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
