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
            events.clear();
            long began = System.nanoTime();
            eventually(() -> Collections.frequency(events, "Hold") >= 3);
            assertTrue(System.nanoTime() - began > SECONDS.toNanos(1), events::toString);
            assertTrue(Collections.frequency(events, "GetEphemerals") <= 2, events::toString);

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
            grove.lock("/cheap").close();
            assertEquals(List.of("Hold", "acquired", "Delete", "released"), events);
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
