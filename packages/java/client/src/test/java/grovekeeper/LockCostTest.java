package grovekeeper;

import static grovekeeper.Fixtures.*;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.*;

import grovekeeper.junit.GroveExtension;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** Counts the calls and threads of locks. No other test may start threads meanwhile. */
@Isolated
@Timeout(60)
class LockCostTest {
    @RegisterExtension
    static final GroveExtension replica = new GroveExtension();

    private GroveClient connect(List<String> events) throws InterruptedException {
        var observer = new ClientObserver() {
            @Override
            public void onCall(String method, String outcome, long nanos) {
                if (!Set.of("KeepAlive", "OpenSession", "Sync", "WhoAmI", "GetServerInfo")
                        .contains(method)) {
                    events.add(method);
                }
            }

            @Override
            public void onLockAcquired(long waitNanos) {
                events.add("acquired");
            }

            @Override
            public void onLockEnded(boolean lost) {
                events.add(lost ? "lost" : "released");
            }
        };
        return builder(replica.endpoints()).observer(observer).connect();
    }

    private static long libraryThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches("grove-(worker|recovery).*"))
                .count();
    }

    @Test
    void manyLocksAndRegistrationsShareTheirRenewalsAndThreads() throws Exception {
        List<String> events = new CopyOnWriteArrayList<>();
        try (var grove = connect(events);
                var admin = builder(replica.endpoints()).connect()) {
            List<Lock> locks = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                locks.add(grove.lock("/many/locks/" + i));
                grove.register("/many/service", bytes("a"));
            }
            // A stall can cause further calls, so one quiet period suffices.
            eventually(() -> {
                events.clear();
                Thread.sleep(2_000);
                return events.size() <= 3 && events.contains("Hold");
            });

            // The turn of the last lock's own renewal is minutes away.
            Lock last = locks.remove(99);
            admin.delete(last.node());
            admin.deleteSubtree("/many/service");
            last.whenLost().toCompletableFuture().get(20, SECONDS);
            eventually(
                    () -> admin.exists("/many/service").map(Stat::numChildren).orElse(0) == 100);
            assertTrue(locks.stream().allMatch(Lock::isHeld));
            assertEquals(1, Collections.frequency(events, "lost"));
            assertTrue(libraryThreads() < 15, () -> libraryThreads() + " threads");
        }
    }

    @Test
    void aLockAndItsReleaseTakeOneCallEach() throws Exception {
        List<String> events = new CopyOnWriteArrayList<>();
        try (var grove = connect(events)) {
            // A slow Delete is followed by a release with Hold.
            eventually(() -> {
                events.clear();
                grove.lock("/cheap").close();
                return events.equals(List.of("Hold", "acquired", "Delete", "released"));
            });
        }
    }

    @Test
    void aHolderLearnsOfARevokedAcl() throws Exception {
        try (var grove = builder(replica.endpoints()).connect()) {
            grove.lock("/kept");
            Lock lock = grove.tryLock("/revoked", Duration.ZERO).orElseThrow();
            grove.setAcl("/revoked", List.of(new Acl("world:anyone", Acl.ALL & ~Acl.READ)), Znodes.ANY_VERSION);
            assertMentions("NOAUTH", lock.whenLost().toCompletableFuture().get(20, SECONDS));
        }
    }
}
