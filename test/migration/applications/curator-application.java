import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.framework.state.ConnectionStateErrorPolicy;
import org.apache.curator.framework.state.SessionConnectionStateErrorPolicy;
import org.apache.curator.framework.state.StandardConnectionStateErrorPolicy;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/**
 * Holds a lock and two leader latches, each with a waiting rival, has watches set, and writes continuously.
 * Usage: CuratorApplication HOST:PORT[,HOST:PORT...] SESSION_TIMEOUT_MS
 */
final class CuratorApplication extends Application {
    private static final String LOCK = "/curator/lock";
    private static final String COUNTER = "/curator/counter";
    private static final String RECORDS = "/curator/records";
    private static final String WATCHED = "/curator/watched";

    private final String endpoints;
    private final int sessionTimeoutMs;
    private final Map<String, CuratorFramework> clients = new HashMap<>();
    private final AtomicInteger lostSessions = new AtomicInteger();
    private final List<String> events = new CopyOnWriteArrayList<>();
    private CuratorFramework holder;
    private CuratorFramework rival;
    private InterProcessMutex lock;
    private volatile boolean rivalHasLock;
    private Candidate leader;
    private Candidate rivalLeader;
    /** These two use Curator's default error policy, which gives up leadership on every disconnection. */
    private Candidate defaultLeader;
    private Candidate defaultRival;
    private Load load;

    /** The data of every acknowledged create, by path. */
    private final Map<String, String> records = new ConcurrentHashMap<>();
    private final AtomicLong acknowledged = new AtomicLong();
    private int version;
    private long lastZxid;
    private long lastAcknowledgedMs;
    private long longestGapMs;

    private CuratorApplication(String endpoints, int sessionTimeoutMs) {
        this.endpoints = endpoints;
        this.sessionTimeoutMs = sessionTimeoutMs;
    }

    public static void main(String[] args) {
        new CuratorApplication(args[0], Integer.parseInt(args[1])).serve();
    }

    @Override
    void start() throws Exception {
        holder = connect("holder", new SessionConnectionStateErrorPolicy());
        rival = connect("rival", new SessionConnectionStateErrorPolicy());
        for (String path : List.of(COUNTER, RECORDS, WATCHED + "/data", WATCHED + "/children", WATCHED + "/subtree")) {
            holder.create().creatingParentsIfNeeded().forPath(path, bytes("0"));
        }
        lock = new InterProcessMutex(holder, LOCK);
        lock.acquire();
        new Thread(this::acquireAsRival, "load").start();
        leader = new Candidate(holder, "/curator/latch", 1);
        rivalLeader = new Candidate(rival, "/curator/latch", 2);
        defaultLeader = new Candidate(connect("default holder", new StandardConnectionStateErrorPolicy()), "/curator/default-latch", 1);
        defaultRival = new Candidate(connect("default rival", new StandardConnectionStateErrorPolicy()), "/curator/default-latch", 2);
        await("both latches have a leader", () -> leader.latch.hasLeadership() && defaultLeader.latch.hasLeadership());
        await("the rival waits for the lock", () -> lock.getParticipantNodes().size() == 2);

        // Curator's own calls retry, which would hide the outcome of each write.
        ZooKeeper zooKeeper = holder.getZookeeperClient().getZooKeeper();
        Watcher watcher = event -> {
            if (event.getType() != Watcher.Event.EventType.None) events.add(event.getType() + " " + event.getPath());
        };
        zooKeeper.getData(WATCHED + "/data", watcher, null);
        zooKeeper.getChildren(WATCHED + "/children", watcher);
        zooKeeper.exists(WATCHED + "/absent", watcher);
        zooKeeper.addWatch(WATCHED + "/subtree", watcher, AddWatchMode.PERSISTENT_RECURSIVE);
        load = new Load(5, () -> {
            increment(zooKeeper);
            append(zooKeeper);
        });
    }

    @Override
    synchronized Map<String, Object> mark() {
        Map<String, Object> measurements = Map.of("longestGapMs", longestGapMs);
        longestGapMs = 0;
        return measurements;
    }

    @Override
    long acknowledged() {
        return acknowledged.get();
    }

    @Override
    Map<String, Object> identity() throws Exception {
        Map<String, Object> identity = new HashMap<>();
        for (var client : clients.entrySet()) {
            long session = client.getValue().getZookeeperClient().getZooKeeper().getSessionId();
            identity.put("session of the " + client.getKey(), Long.toHexString(session));
        }
        identity.put("lost sessions", lostSessions.get());
        identity.put("lock queue", lock.getParticipantNodes());
        identity.put("rival has the lock", rivalHasLock);
        identity.put("latch of the holder", leader);
        identity.put("latch of the rival", rivalLeader);
        identity.put("watch events", events);
        return identity;
    }

    @Override
    Map<String, Object> audit() throws Exception {
        load.stop();
        rival.getZookeeperClient().getZooKeeper().sync("/");
        Stat stat = new Stat();
        String counter = text(rival.getData().storingStatIn(stat).forPath(COUNTER));
        check(stat.getVersion() == version && counter.equals(Integer.toString(version)),
            "the counter is " + counter + " at version " + stat.getVersion() + ", expected " + version);
        for (var record : records.entrySet()) {
            check(text(rival.getData().forPath(record.getKey())).equals(record.getValue()), record.getKey() + " has other data");
        }
        return Map.of("acknowledged", acknowledged(), "defaultLeader", defaultLeader, "defaultRival", defaultRival);
    }

    @Override
    void exercise() throws Exception {
        rival.setData().forPath(WATCHED + "/data", bytes("1"));
        for (String path : List.of("/children/new", "/absent", "/subtree/new")) rival.create().forPath(WATCHED + path);
        Set<String> expected = Set.of("NodeDataChanged " + WATCHED + "/data", "NodeChildrenChanged " + WATCHED + "/children",
            "NodeCreated " + WATCHED + "/absent", "NodeCreated " + WATCHED + "/subtree/new");
        await("the watches fire", () -> events.size() >= expected.size());
        check(events.size() == expected.size() && events.containsAll(expected), "unexpected watch events: " + events);
        lock.release();
        await("the rival has the lock", () -> rivalHasLock);
        leader.latch.close();
        await("the rival is the leader", rivalLeader.latch::hasLeadership);
    }

    /** Writes the next version of the counter. Fails if the version is not the last acknowledged one. */
    private void increment(ZooKeeper zooKeeper) throws Exception {
        for (boolean isRetry = false; ; isRetry = true) {
            try {
                acknowledge(zooKeeper.setData(COUNTER, bytes(Integer.toString(version + 1)), version).getMzxid());
                break;
            } catch (KeeperException.ConnectionLossException lost) {
                // The write may have been applied. If so, the retry fails with BadVersion.
            } catch (KeeperException.BadVersionException conflict) {
                if (!isRetry) throw conflict;
                break;
            }
        }
        version++;
    }

    private void append(ZooKeeper zooKeeper) throws Exception {
        String data = Integer.toString(version);
        Stat stat = new Stat();
        try {
            String path = zooKeeper.create(RECORDS + "/r", bytes(data), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL, stat);
            check(records.put(path, data) == null, path + " was created twice");
            acknowledge(stat.getCzxid());
        } catch (KeeperException.ConnectionLossException lost) {
            // The create was not acknowledged, so the znode may or may not exist.
        }
    }

    private synchronized void acknowledge(long zxid) {
        check(zxid > lastZxid, "zxid " + zxid + " follows zxid " + lastZxid);
        lastZxid = zxid;
        long nowMs = System.nanoTime() / 1_000_000;
        if (acknowledged.getAndIncrement() > 0 && nowMs - lastAcknowledgedMs > longestGapMs) longestGapMs = nowMs - lastAcknowledgedMs;
        lastAcknowledgedMs = nowMs;
    }

    private void acquireAsRival() {
        try {
            new InterProcessMutex(rival, LOCK).acquire();
            rivalHasLock = true;
        } catch (Exception failure) {
            throw new IllegalStateException(failure);
        }
    }

    private CuratorFramework connect(String name, ConnectionStateErrorPolicy policy) throws Exception {
        CuratorFramework client = CuratorFrameworkFactory.builder().connectString(endpoints).sessionTimeoutMs(sessionTimeoutMs)
            .connectionStateErrorPolicy(policy).retryPolicy(new ExponentialBackoffRetry(1000, 3)).build();
        client.getConnectionStateListenable().addListener((source, state) -> {
            if (state == ConnectionState.LOST) lostSessions.incrementAndGet();
        });
        client.start();
        await("the " + name + " is connected", client.getZookeeperClient()::isConnected);
        clients.put(name, client);
        return client;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** A leader latch that records its transitions. */
    private static final class Candidate implements LeaderLatchListener {
        final LeaderLatch latch;
        private final List<String> transitions = new CopyOnWriteArrayList<>();

        /** Returns after the latch has taken the given position in the queue, counted from 1. */
        Candidate(CuratorFramework client, String path, int position) throws Exception {
            latch = new LeaderLatch(client, path);
            latch.addListener(this);
            latch.start();
            await("the latch is queued", () -> latch.getOurPath() != null && client.getChildren().forPath(path).size() == position);
        }

        @Override
        public void isLeader() {
            transitions.add("isLeader");
        }

        @Override
        public void notLeader() {
            transitions.add("notLeader");
        }

        @Override
        public String toString() {
            return transitions.toString();
        }
    }
}
