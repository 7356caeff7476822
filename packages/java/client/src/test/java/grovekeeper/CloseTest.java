package grovekeeper;

import static grovekeeper.Fixtures.*;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.*;

import grovekeeper.junit.GroveExtension;
import java.io.IOException;
import java.util.*;
import java.util.concurrent.*;
import java.util.stream.Stream;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Closes every closeable object from every kind of thread, and lets every kind of callback fail. */
@SuppressWarnings("try")
class CloseTest {
    @RegisterExtension
    static final GroveExtension replica = new GroveExtension();

    /** Opens an object. Its ephemeral znodes are children of {@code path}. */
    private interface Opener {
        AutoCloseable open(GroveClient grove, String path) throws Exception;
    }

    /** Makes a thread run {@code action}. */
    private interface Caller {
        void call(GroveClient grove, String path, Runnable action) throws Exception;
    }

    /** Opens an object that calls {@code callback} again after each {@link #change}. */
    private interface Source {
        AutoCloseable open(GroveClient grove, String path, Runnable callback) throws Exception;
    }

    private static final Map<String, Opener> OBJECTS = Map.of(
            "a client",
                    (grove, path) -> {
                        grove.lock(path);
                        return grove;
                    },
            "a lock", GroveClient::lock,
            "a registration", (grove, path) -> grove.register(path, bytes("")),
            "an election", (grove, path) -> grove.elect(path, bytes(""), leadership -> Thread.sleep(Long.MAX_VALUE)),
            "a member", (grove, path) -> grove.doubleBarrier(path, 1).enter(),
            "an observer", (grove, path) -> grove.observeLeader(path, leader -> {}),
            "a discovery", (grove, path) -> grove.discover(path, instances -> {}),
            "a cache", GroveClient::cache,
            "a watch", GroveClient::watch);

    private static final Map<String, Source> SOURCES = Map.of(
            "an election",
                    (grove, path, callback) -> grove.elect(path + "/election", bytes(""), leadership -> callback.run()),
            "an observer", (grove, path, callback) -> grove.observeLeader(path, leader -> callback.run()),
            "a discovery",
                    (grove, path, callback) -> grove.discover(path, instances -> {
                        if (!instances.isEmpty()) {
                            callback.run();
                        }
                    }),
            "a cache", (grove, path, callback) -> grove.cache(path, (changed, node) -> callback.run()));

    private static final Map<String, Caller> CALLERS = Map.of(
            "an interrupted thread",
                    (grove, path, action) -> new Thread(() -> {
                                Thread.currentThread().interrupt();
                                action.run();
                            })
                            .start(),
            "a leader's task", (grove, path, action) -> grove.elect(path, bytes(""), leadership -> action.run()),
            "a leader listener", (grove, path, action) -> grove.observeLeader(path, leader -> action.run()),
            "a state listener", (grove, path, action) -> grove.onConnectionState(state -> action.run()),
            "a loss callback",
                    (grove, path, action) -> {
                        Lock lock = grove.lock(path);
                        lock.whenLost().thenRun(action);
                        lock.lose("a loss that the test has planned");
                    });

    private static GroveClient connect() throws InterruptedException {
        return builder(replica.endpoints()).connect();
    }

    private static String newPath(GroveClient grove) throws InterruptedException {
        return grove.create("/close-", bytes(""), CreateOption.SEQUENTIAL);
    }

    /** Closes twice. Returns the children of {@code path} immediately afterwards. */
    private static List<String> closeTwice(AutoCloseable object, GroveClient admin, String path) throws Exception {
        boolean wasInterrupted = Thread.currentThread().isInterrupted();
        object.close();
        object.close();
        assertTrue(Thread.interrupted() || !wasInterrupted);
        // Another thread's close may interrupt this thread at any time.
        return CompletableFuture.supplyAsync(
                        () -> assertDoesNotThrow(() -> admin.children(path)), work -> new Thread(work).start())
                .join();
    }

    @TestFactory
    Stream<DynamicTest> nothingRemainsOnceCloseHasReturned() {
        return OBJECTS.keySet().stream()
                .sorted()
                .map(object -> DynamicTest.dynamicTest(object, () -> {
                    try (var admin = connect()) {
                        for (String caller : CALLERS.keySet()) {
                            try (var grove = connect()) {
                                String path = newPath(admin);
                                AutoCloseable opened = OBJECTS.get(object).open(grove, path);
                                var start = new CompletableFuture<Void>();
                                var first = new FutureTask<>(() -> {
                                    start.complete(null);
                                    return closeTwice(opened, admin, path);
                                });
                                CALLERS.get(caller).call(grove, path + "-caller", first);
                                start.get(20, SECONDS);
                                assertEquals(
                                        List.of(), closeTwice(opened, admin, path), "at the same time as " + caller);
                                assertEquals(List.of(), first.get(20, SECONDS), caller);
                            }
                        }
                    }
                }));
    }

    @TestFactory
    Stream<DynamicTest> aLeadersTaskThatClosesHasResignedAndIsNotInterrupted() {
        return Stream.of("its client", "its election")
                .map(target -> DynamicTest.dynamicTest(target, () -> {
                    try (var admin = connect();
                            var grove = connect()) {
                        String path = newPath(admin);
                        var opened = new CompletableFuture<AutoCloseable>();
                        var remaining = new FutureTask<>(() -> {
                            opened.join().close();
                            return admin.children(path);
                        });
                        Election election = grove.elect(path, bytes(""), leadership -> remaining.run());
                        opened.complete(target.equals("its client") ? grove : election);
                        assertEquals(List.of(), remaining.get(20, SECONDS));
                    }
                }));
    }

    @SuppressWarnings("unchecked")
    private static <E extends Throwable> void throwUndeclared(Throwable error) throws E {
        throw (E) error;
    }

    private static void change(GroveClient grove, String path, Semaphore calls) throws Exception {
        calls.drainPermits();
        try (var lock = grove.lock(path)) {
            assertTrue(calls.tryAcquire(20, SECONDS), "the callback was not called again");
        }
    }

    @TestFactory
    Stream<DynamicTest> anObjectOutlastsAnyFailureOfItsCallback() {
        return SOURCES.keySet().stream()
                .sorted()
                .map(source -> DynamicTest.dynamicTest(source, () -> {
                    var failures = new ConcurrentLinkedQueue<>(List.of(new NoClassDefFoundError(), new IOException()));
                    var calls = new Semaphore(0);
                    try (var grove = connect()) {
                        String path = newPath(grove);
                        SOURCES.get(source).open(grove, path, () -> {
                            Throwable failure = failures.poll();
                            calls.release();
                            if (failure != null) {
                                throwUndeclared(failure);
                            }
                        });
                        while (!failures.isEmpty()) {
                            change(grove, path, calls);
                        }
                        change(grove, path, calls);
                    }
                }));
    }

    @Test
    void onlyTheFirstCloseReportsADeletedLockNode() throws Exception {
        try (var grove = connect()) {
            Lock lock = grove.lock("/deleted");
            grove.delete(lock.node());
            assertThrows(GroveException.LockLost.class, lock::close);
            assertDoesNotThrow(lock::close);
            assertInstanceOf(
                    GroveException.LockLost.class,
                    lock.whenLost().toCompletableFuture().get(20, SECONDS));
        }
    }
}
