package grovekeeper;

import static grovekeeper.Fixtures.*;
import static org.junit.jupiter.api.Assertions.*;

import grovekeeper.GroveException.Code;
import grovekeeper.junit.GroveExtension;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** These tests look at all threads of the JVM, so no other test may run meanwhile. */
@Isolated
@Timeout(60)
@SuppressWarnings("try")
class LifecycleTest {
    @RegisterExtension
    static final GroveExtension replica = new GroveExtension();

    private static List<Blocked> establishedWaits(GroveClient grove) throws Exception {
        return List.of(Blocked.start(grove.watch("/absent")::take), Blocked.start(() -> grove.lock("/outage")));
    }

    private static List<Blocked> newWaits(GroveClient grove) throws Exception {
        return List.of(
                Blocked.start(() -> grove.get("/")),
                Blocked.start(() -> grove.cache("/")),
                Blocked.start(() -> grove.leader("/election")),
                Blocked.start(() -> grove.register("/service", bytes(""))));
    }

    private static Set<Thread> threadsExcept(Set<Thread> known) {
        Set<Thread> threads = new HashSet<>(Thread.getAllStackTraces().keySet());
        threads.removeIf(thread ->
                known.contains(thread) || thread.getName().matches("(test-|junit-|ForkJoinPool|VirtualThread-).*"));
        return threads;
    }

    @Test
    void usesOnlyDaemonThreadsAndLeavesNoneBehind() throws Exception {
        Set<Thread> before = threadsExcept(Set.of());
        var leading = new CountDownLatch(1);
        try (var grove = builder(replica.endpoints()).stateListener(state -> {}).connect()) {
            grove.lock("/threads/lock");
            grove.register("/threads/service", bytes("a"));
            grove.discover("/threads/service");
            grove.watch("/threads");
            grove.observeLeader("/threads/election", leader -> {});
            grove.elect("/threads/election", bytes("a"), leadership -> {
                leading.countDown();
                Thread.sleep(Long.MAX_VALUE);
            });
            leading.await();
            assertTrue(threadsExcept(before).stream().allMatch(Thread::isDaemon));
        }
        for (Thread thread : threadsExcept(before)) {
            assertTrue(thread.isDaemon(), thread::getName);
            thread.join(500);
        }
        assertEquals(Set.of(), threadsExcept(before));
    }

    @Test
    void runsFuturesAndListenersOnVirtualThreadsThatEndWithTheClient() throws Exception {
        var threads = new LinkedBlockingQueue<Thread>();
        List<Thread> used;
        try (var grove = builder(replica.endpoints()).connect()) {
            grove.create("/virtual", bytes("a"));
            var attached = new CompletableFuture<Void>();
            grove.async()
                    .update("/virtual", data -> {
                        threads.add(Thread.currentThread());
                        attached.join();
                        return bytes("b");
                    })
                    .thenRun(() -> threads.add(Thread.currentThread()));
            attached.complete(null);
            Thread call = threads.take();
            Thread callback = threads.take();
            grove.observeLeader("/virtual-election", leader -> threads.add(Thread.currentThread()));
            used = List.of(call, callback, threads.take());
        }
        for (Thread thread : used) {
            assertTrue(thread.isVirtual(), thread::getName);
            thread.join();
        }
    }

    @Test
    void leavesNoThreadBehindIfItCannotConnect() throws Exception {
        Set<Thread> before = threadsExcept(Set.of());
        try (var relay = new Relay(replica.endpoints())) {
            relay.silence();
            assertFails(Code.TIMEOUT, builder(relay.endpoints()).connectTimeout(Duration.ofMillis(300))::connect);
        }
        eventually(() -> threadsExcept(before).isEmpty());
    }

    @Test
    void everyWaitEndsAfterAnInterruptOrACloseInAnOutage() throws Exception {
        Set<Thread> before = threadsExcept(Set.of());
        try (var relay = new Relay(replica.endpoints());
                var grove = builder(relay.endpoints()).connect()) {
            grove.lock("/outage");
            List<Blocked> interrupted = new ArrayList<>(establishedWaits(grove));
            List<Blocked> closed = new ArrayList<>(establishedWaits(grove));
            eventually(() -> grove.children("/outage").size() == 3);
            relay.silence();
            Blocked write = Blocked.start(() -> grove.put("/outage", bytes("")));
            interrupted.addAll(newWaits(grove));
            closed.addAll(newWaits(grove));
            interrupted.add(Blocked.start(() -> grove.create("/a", bytes(""), CreateOption.EPHEMERAL)));
            Blocked laterWrite = Blocked.start(() -> grove.create("/b", bytes(""), CreateOption.EPHEMERAL));

            interrupted.forEach(wait -> wait.thread().interrupt());
            interrupted.forEach(wait -> assertInstanceOf(InterruptedException.class, wait.failure()));
            assertTimeout(Duration.ofSeconds(6), grove::close);
            closed.forEach(wait -> assertEquals(Code.CLOSED, ((GroveException) wait.failure()).code()));
            assertInstanceOf(GroveException.OutcomeUnknown.class, write.failure());
            // The code depends on whether the write was sent before the client noticed the outage.
            Code code = ((GroveException) laterWrite.failure()).code();
            assertTrue(Set.of(Code.CLOSED, Code.OUTCOMEUNKNOWN).contains(code), code::name);
        }
        eventually(() -> threadsExcept(before).isEmpty());
    }

    @Test
    void watchesAndLocksCanBeClosedAfterTheirClient() throws Exception {
        var grove = builder(replica.endpoints()).connect();
        Watch watch = grove.watch("/late");
        Lock lock = grove.lock("/late-lock");
        grove.close();
        assertDoesNotThrow(watch::close);
        assertFails(Code.CLOSED, watch::take);
        assertFails(Code.LOCKLOST, lock::close);
    }
}
