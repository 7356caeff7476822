import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.List;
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
import org.apache.zookeeper.AsyncCallback.Create2Callback;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;

/** Reads "acquire ID RECIPE PATH" and "release ID" from stdin. Prints "held ID", "refused ID" and "released ID". */
final class CuratorParticipant {
    private interface Work {
        void run() throws InterruptedException;
    }

    private static String servers;

    public static void main(String[] args) throws Exception {
        servers = args[0];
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
                        hold(client, words[2], words[3], words[1], () -> {
                            System.out.println("held " + words[1]);
                            release.await();
                        });
                        System.out.println("released " + words[1]);
                    } catch (KeeperException.BadArgumentsException error) {
                        System.out.println("refused " + words[1]);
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

    /** The elections do not pass an error to the application, so this client observes the response to their create. */
    private static CuratorFramework reportingRefusals(String id) {
        CuratorFramework client = CuratorFrameworkFactory.builder().connectString(servers).retryPolicy(new ExponentialBackoffRetry(50, 10))
            .zookeeperFactory((hosts, timeoutMs, watcher, readOnly) -> new ZooKeeper(hosts, timeoutMs, watcher, readOnly) {
                @Override
                public String create(String path, byte[] data, List<ACL> acl, CreateMode mode, Stat stat, long ttl)
                        throws KeeperException, InterruptedException {
                    try {
                        return super.create(path, data, acl, mode, stat, ttl);
                    } catch (KeeperException.BadArgumentsException error) {
                        System.out.println("refused " + id);
                        throw error;
                    }
                }

                @Override
                public void create(String path, byte[] data, List<ACL> acl, CreateMode mode, Create2Callback done, Object context, long ttl) {
                    super.create(path, data, acl, mode, (code, requested, unused, name, stat) -> {
                        if (code == KeeperException.Code.BADARGUMENTS.intValue()) System.out.println("refused " + id);
                        done.processResult(code, requested, unused, name, stat);
                    }, context, ttl);
                }
            }).build();
        client.start();
        return client;
    }

    private static void hold(InterProcessLock lock, Work work) throws Exception {
        lock.acquire();
        work.run();
        lock.release();
    }

    private static void hold(CuratorFramework client, String recipe, String path, String id, Work work) throws Exception {
        switch (recipe) {
            case "LeaderLatch" -> {
                try (LeaderLatch latch = new LeaderLatch(reportingRefusals(id), path)) {
                    latch.start();
                    latch.await();
                    work.run();
                }
            }
            case "LeaderSelector" -> {
                CountDownLatch done = new CountDownLatch(1);
                LeaderSelector selector = new LeaderSelector(reportingRefusals(id), path, new LeaderSelectorListenerAdapter() {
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
