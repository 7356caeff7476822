import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.HostProvider;

/**
 * Implements holders.ts with Curator's LeaderLatch. The arguments are WRITE_INTERVAL_MS and RECOVERY_MS. The program answers each line of
 * input with one line of JSON, and exits after an error or at the end of its input. The commands are "start ROOT SESSION_TIMEOUT_MS
 * ENDPOINTS", "recover" and "stop".
 */
public final class CuratorHolders {
  private static final byte[] DATA = new byte[100];
  private static final List<Holder> holders = new ArrayList<>();
  private static long writeIntervalMs;
  private static long recoveryMs;

  public static void main(String[] args) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
      failure.printStackTrace();
      System.exit(1);
    });
    writeIntervalMs = Long.parseLong(args[0]);
    recoveryMs = Long.parseLong(args[1]);
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line; (line = input.readLine()) != null; ) {
      String[] words = line.split(" ");
      List<String> outcomes = List.of();
      switch (words[0]) {
        case "start" -> start(words[1], Integer.parseInt(words[2]), new ArrayList<>(List.of(words[3].split(","))));
        case "recover" -> recover();
        case "stop" -> outcomes = stop();
        default -> throw new IllegalArgumentException("unknown command: " + line);
      }
      System.out.println(outcomes);
    }
    System.exit(0);
  }

  private static void start(String root, int sessionTimeoutMs, List<String> endpoints) throws Exception {
    while (holders.size() < endpoints.size()) {
      holders.add(new Holder(root + "/" + holders.size(), sessionTimeoutMs, String.join(",", endpoints)));
      Collections.rotate(endpoints, -1);
    }
    recover();
    for (Holder holder : holders) {
      int grantedMs = holder.client.getZookeeperClient().getZooKeeper().getSessionTimeout();
      if (grantedMs != sessionTimeoutMs) throw new IllegalStateException("the server changed the session timeout to " + grantedMs + " ms");
      if (holder.hosts.connected != 0 || holder.disconnects.get() > 0) {
        throw new IllegalStateException("a holder left its own server before any fault was injected");
      }
      holder.slowestWriteNs.set(0);
    }
  }

  private static void recover() throws InterruptedException {
    long sinceNs = System.nanoTime();
    while (!holders.stream().allMatch(holder -> holder.latch.hasLeadership() && holder.lastSuccessStartNs - sinceNs > 0)) {
      if ((System.nanoTime() - sinceNs) / 1_000_000 > recoveryMs) {
        throw new IllegalStateException("a holder did not become the leader and write within " + recoveryMs + " ms");
      }
      Thread.sleep(10);
    }
  }

  private static List<String> stop() throws Exception {
    for (Holder holder : holders) holder.isStopped = true;
    for (Holder holder : holders) holder.writer.join();
    List<String> outcomes = holders.stream().map(Holder::outcome).toList();
    for (Holder holder : holders) {
      holder.latch.close();
      holder.client.close();
    }
    holders.clear();
    return outcomes;
  }

  private static final class Holder {
    final CuratorFramework client;
    final LeaderLatch latch;
    final Thread writer;
    final AtomicInteger lostLeaderships = new AtomicInteger();
    final AtomicInteger disconnects = new AtomicInteger();
    final AtomicInteger failedWrites = new AtomicInteger();
    final AtomicLong slowestWriteNs = new AtomicLong();
    volatile OrderedHosts hosts;
    volatile long lastSuccessStartNs = System.nanoTime();
    volatile boolean isStopped;
    private boolean isConnected;

    Holder(String path, int sessionTimeoutMs, String endpoints) throws Exception {
      client = CuratorFrameworkFactory.builder()
          .connectString(endpoints)
          .sessionTimeoutMs(sessionTimeoutMs)
          // The policy that Curator's documentation recommends.
          .retryPolicy(new ExponentialBackoffRetry(1_000, 3))
          .zookeeperFactory((ignored, timeoutMs, watcher, canBeReadOnly) ->
              new ZooKeeper(endpoints, timeoutMs, watcher, canBeReadOnly, hosts = new OrderedHosts(endpoints)))
          .build();
      client.getConnectionStateListenable().addListener((ignored, state) -> {
        if (isConnected && !state.isConnected()) disconnects.incrementAndGet();
        isConnected = state.isConnected();
      });
      client.start();
      client.create().creatingParentsIfNeeded().forPath(path + "/data", DATA);
      latch = new LeaderLatch(client, path + "/latch");
      latch.addListener(new LeaderLatchListener() {
        @Override
        public void isLeader() {}

        @Override
        public void notLeader() {
          lostLeaderships.incrementAndGet();
        }
      });
      latch.start();
      writer = new Thread(() -> {
        try {
          for (; !isStopped; Thread.sleep(writeIntervalMs)) write(path + "/data");
        } catch (Exception failure) {
          throw new IllegalStateException(failure);
        }
      });
      writer.start();
    }

    private void write(String path) throws Exception {
      long startNs = System.nanoTime();
      boolean hasSucceeded = false;
      try {
        client.setData().forPath(path, DATA);
        hasSucceeded = true;
      } catch (KeeperException failure) {
        failedWrites.incrementAndGet();
      }
      slowestWriteNs.accumulateAndGet(System.nanoTime() - startNs, Math::max);
      if (hasSucceeded) lastSuccessStartNs = startNs;
    }

    String outcome() {
      return "{\"lostLeaderships\":" + lostLeaderships + ",\"disconnects\":" + disconnects + ",\"failedWrites\":" + failedWrites
          + ",\"slowestWriteMs\":" + slowestWriteNs.get() / 1e6 + "}";
    }
  }

  /** Like ZooKeeper's StaticHostProvider, including its delay after all servers were tried, but keeps the order of the connect string. */
  private static final class OrderedHosts implements HostProvider {
    private final List<InetSocketAddress> addresses;
    private int current = -1;
    /** The index of the server that last accepted the session. */
    volatile int connected = -1;

    OrderedHosts(String endpoints) {
      addresses = new ConnectStringParser(endpoints).getServerAddresses();
    }

    @Override
    public int size() {
      return addresses.size();
    }

    @Override
    public InetSocketAddress next(long spinDelayMs) {
      current = (current + 1) % size();
      try {
        if (current == connected) Thread.sleep(spinDelayMs);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      }
      return new InetSocketAddress(addresses.get(current).getHostString(), addresses.get(current).getPort());
    }

    @Override
    public void onConnected() {
      connected = current;
    }

    /** The membership never changes, so the client has no reason to move. */
    @Override
    public boolean updateServerList(Collection<InetSocketAddress> servers, InetSocketAddress currentHost) {
      return false;
    }
  }
}
