import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderSelector;
import org.apache.curator.framework.recipes.leader.LeaderSelectorListenerAdapter;
import org.apache.curator.framework.recipes.locks.InterProcessLock;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreMutex;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.curator.framework.recipes.locks.Lease;
import org.apache.curator.retry.ExponentialBackoffRetry;

/** Reads "acquire ID RECIPE PATH" and "release ID" from stdin. Prints "held ID" and "released ID". */
final class CuratorParticipant {
    private interface Work {
        void run() throws InterruptedException;
    }

    public static void main(String[] args) throws Exception {
        Map<String, CountDownLatch> releases = new ConcurrentHashMap<>();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        try (CuratorFramework client = CuratorFrameworkFactory.newClient(args[0], new ExponentialBackoffRetry(50, 10))) {
            client.start();
            for (String line; (line = input.readLine()) != null; ) {
                String[] words = line.split(" ");
                CountDownLatch release = releases.computeIfAbsent(words[1], id -> new CountDownLatch(1));
                if (words[0].equals("release")) {
                    release.countDown();
                    continue;
                }
                Thread thread = new Thread(() -> {
                    try {
                        hold(client, words[2], words[3], () -> {
                            System.out.println("held " + words[1]);
                            release.await();
                        });
                        System.out.println("released " + words[1]);
                    } catch (Exception error) {
                        error.printStackTrace();
                        System.exit(1);
                    }
                });
                thread.setDaemon(true);
                thread.start();
            }
        }
    }

    private static void hold(InterProcessLock lock, Work work) throws Exception {
        lock.acquire();
        work.run();
        lock.release();
    }

    private static void hold(CuratorFramework client, String recipe, String path, Work work) throws Exception {
        switch (recipe) {
            case "LeaderLatch" -> {
                try (LeaderLatch latch = new LeaderLatch(client, path)) {
                    latch.start();
                    latch.await();
                    work.run();
                }
            }
            case "LeaderSelector" -> {
                CountDownLatch done = new CountDownLatch(1);
                LeaderSelector selector = new LeaderSelector(client, path, new LeaderSelectorListenerAdapter() {
                    @Override
                    public void takeLeadership(CuratorFramework unused) throws InterruptedException {
                        work.run();
                        done.countDown();
                    }
                });
                selector.start();
                done.await();
            }
            case "InterProcessMutex" -> hold(new InterProcessMutex(client, path), work);
            case "InterProcessReadWriteLock.readLock" -> hold(new InterProcessReadWriteLock(client, path).readLock(), work);
            case "InterProcessReadWriteLock.writeLock" -> hold(new InterProcessReadWriteLock(client, path).writeLock(), work);
            case "InterProcessSemaphoreMutex" -> hold(new InterProcessSemaphoreMutex(client, path), work);
            case "InterProcessSemaphoreV2" -> {
                try (Lease lease = new InterProcessSemaphoreV2(client, path, 2).acquire()) {
                    work.run();
                }
            }
            default -> throw new IllegalArgumentException("unknown recipe " + recipe);
        }
    }
}
