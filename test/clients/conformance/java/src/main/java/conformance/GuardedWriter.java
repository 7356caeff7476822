package conformance;

import grovekeeper.CreateOption;
import grovekeeper.GroveClient;
import grovekeeper.GroveException;
import grovekeeper.Lock;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/** The Java worker of test/chaos/guarded-writes.ts. One client writes under a lock, and another without one. */
public final class GuardedWriter {
    private static final AtomicLong WRITES = new AtomicLong();
    private static final int PAUSE_MS_MAX = 50;

    private GuardedWriter() {}

    private interface Step {
        void run() throws InterruptedException;
    }

    /** The arguments are the endpoints, the session timeout in milliseconds, the lock's path and the parent of the writes. */
    public static void main(String[] args) throws IOException, InterruptedException {
        var builder =
                GroveClient.builder().endpoints(args[0]).sessionTimeout(Duration.ofMillis(Long.parseLong(args[1])));
        try (var holder = builder.connect();
                var other = builder.connect()) {
            repeat(() -> create(other, args[3], "none", Duration.ofSeconds(30)));
            repeat(() -> {
                try (Lock lock = holder.lock(args[2])) {
                    String node = lock.node().substring(args[2].length() + 1);
                    // The short timeout abandons a write that is still in flight.
                    var timeout = Duration.ofMillis(ThreadLocalRandom.current().nextBoolean() ? 30_000 : 5);
                    if (lock.isHeld()) {
                        create(holder, args[3], node, timeout);
                    }
                }
            });
            System.in.readAllBytes();
        }
    }

    private static void create(GroveClient client, String parent, String lockNode, Duration timeout)
            throws InterruptedException {
        String path = parent + "/java~" + WRITES.incrementAndGet() + "~" + lockNode + "~";
        System.out.println(client.withTimeout(timeout).create(path, new byte[0], CreateOption.SEQUENTIAL));
    }

    private static void repeat(Step step) {
        var thread = new Thread(() -> {
            while (true) {
                try {
                    Thread.sleep(ThreadLocalRandom.current().nextInt(PAUSE_MS_MAX));
                    step.run();
                } catch (GroveException e) {
                    System.err.println(e.getMessage());
                } catch (InterruptedException e) {
                    return;
                }
            }
        });
        thread.setDaemon(true);
        thread.start();
    }
}
