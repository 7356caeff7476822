import grovekeeper.GroveClient;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** Uses a client only from virtual threads. With a single carrier thread, a call that pins it blocks all others. */
final class VirtualThreads {
    private static final int WAITERS = 50;
    private static final byte[] EMPTY = new byte[0];
    private static final ExecutorService THREADS = Executors.newVirtualThreadPerTaskExecutor();

    public static void main(String[] args) throws Exception {
        THREADS.submit(() -> {
                    try (var grove = GroveClient.connect(args)) {
                        grove.create("/counter", "0".getBytes());
                        takeTurns(grove);
                        interruptWaiter(grove);
                    }
                    return null;
                })
                .get(60, TimeUnit.SECONDS);
    }

    /** All threads block at the same time, half of them in a watch and half in the queue of a lock. */
    private static void takeTurns(GroveClient grove) throws Exception {
        List<Future<?>> tasks = new ArrayList<>();
        try (var lock = grove.lock("/lock")) {
            for (int i = 0; i < WAITERS; i++) {
                var watch = grove.watch("/start");
                tasks.add(THREADS.submit(() -> {
                    try (watch) {
                        return watch.take();
                    }
                }));
                tasks.add(THREADS.submit(() -> increment(grove)));
            }
            until(() -> grove.children("/lock").size() == WAITERS + 1);
            int platformThreads = ManagementFactory.getThreadMXBean().getThreadCount();
            System.out.println("fewer platform threads than waiters: " + (platformThreads < WAITERS));
            grove.create("/start", EMPTY);
        }
        for (Future<?> task : tasks) {
            task.get();
        }
        System.out.println("counter: " + grove.get("/counter").text());
    }

    /** The read and the write are not atomic, so only the lock prevents a lost update. */
    private static Object increment(GroveClient grove) throws InterruptedException {
        try (var lock = grove.lock("/lock")) {
            int value = Integer.parseInt(grove.get("/counter").text());
            return grove.set("/counter", String.valueOf(value + 1).getBytes());
        }
    }

    private static void interruptWaiter(GroveClient grove) throws Exception {
        try (var lock = grove.tryLock("/lock", Duration.ZERO).orElseThrow()) {
            var waiter = new FutureTask<>(() -> grove.lock("/lock"));
            Thread thread = Thread.startVirtualThread(waiter);
            until(() -> grove.children("/lock").size() == 2);
            thread.interrupt();
            try {
                waiter.get();
            } catch (ExecutionException e) {
                System.out.println("waiter: " + e.getCause().getClass().getSimpleName());
            }
            System.out.println("lock nodes: " + grove.children("/lock").size());
        }
    }

    private static void until(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            Thread.sleep(20);
        }
    }
}
