import java.util.Locale;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/** Does what `test/cluster/stall-probe.ts` does, with ZooKeeper's Java client. Prints a line once it is running, and its observations as
 * JSON once its standard input closes.
 * Arguments: root path, endpoints starting with the impaired server, healthy endpoint, load in bytes per second, interval ms. */
public final class ZooKeeperStallProbe {
  /** The client has no default. This is Grove's. */
  private static final int SESSION_TIMEOUT_MS = 10_000;
  private static final int TICKER_TIMEOUT_MS = 40_000;
  private static final byte[] EMPTY = new byte[0];

  private static final class Sample {
    final double sentMs = nowMs();
    volatile long zxid;
    volatile double doneMs = Double.POSITIVE_INFINITY;

    Sample done(long shown) {
      zxid = shown;
      doneMs = nowMs();
      return this;
    }
  }

  private static final Set<String> disconnected = ConcurrentHashMap.newKeySet();
  private static final Set<String> expired = ConcurrentHashMap.newKeySet();
  private static int intervalMs;

  public static void main(String[] args) throws Exception {
    String root = args[0];
    intervalMs = Integer.parseInt(args[4]);
    byte[] load = new byte[Integer.parseInt(args[3]) * intervalMs / 1000];
    ZooKeeper ticker = new ZooKeeper(args[2], TICKER_TIMEOUT_MS, event -> {});
    for (String name : new String[] {"", "/tick", "/load", "/written"}) {
      ticker.create(root + name, EMPTY, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }
    ZooKeeper writer = connectToFirst("writer", args[1]);
    ZooKeeper reader = connectToFirst("reader", args[1]);
    ZooKeeper watcher = connectToFirst("watcher", args[1]);
    Queue<Sample> ticks = new ConcurrentLinkedQueue<>();
    Queue<Sample> events = new ConcurrentLinkedQueue<>();
    watcher.addWatch(root + "/tick", event -> {
      if (event.getType() == EventType.NodeDataChanged) events.add(new Sample().done(event.getZxid()));
    }, AddWatchMode.PERSISTENT);
    Executors.newSingleThreadScheduledExecutor().scheduleAtFixedRate(() -> {
      Sample tick = new Sample();
      if (load.length > 0) ticker.setData(root + "/load", load, -1, (code, path, context, stat) -> {}, null);
      ticker.setData(root + "/tick", EMPTY, -1, (code, path, context, stat) -> {
        if (code == 0) ticks.add(tick.done(stat.getMzxid()));
      }, null);
    }, 0, intervalMs, TimeUnit.MILLISECONDS);
    Queue<Sample> writes = repeat(() -> writer.setData(root + "/written", EMPTY, -1));
    Queue<Sample> reads = repeat(() -> {
      Stat stat = new Stat();
      reader.getData(root + "/tick", false, stat);
      return stat;
    });
    System.out.println("running");
    System.in.readAllBytes();
    double endMs = nowMs();
    System.out.printf(Locale.ROOT,
        "{\"ticks\":%s,\"writes\":%s,\"reads\":%s,\"events\":%s,\"endMs\":%.3f,\"disconnected\":%d,\"sessionsLost\":%d}%n",
        json(ticks, endMs), json(writes, endMs), json(reads, endMs), json(events, endMs), endMs, disconnected.size(), expired.size());
    System.exit(0);
  }

  /** The client shuffles its endpoints, so this opens sessions until one lands on the first. */
  private static ZooKeeper connectToFirst(String name, String endpoints) throws Exception {
    String first = endpoints.split(",")[0];
    while (true) {
      CountDownLatch connected = new CountDownLatch(1);
      ZooKeeper client = new ZooKeeper(endpoints, SESSION_TIMEOUT_MS, event -> {
        if (event.getState() == KeeperState.SyncConnected) connected.countDown();
      });
      connected.await();
      if (client.toString().replaceAll(".* remoteserver:\\S*/(\\S+) .*", "$1").equals(first)) {
        client.register(event -> {
          if (event.getState() == KeeperState.Disconnected) disconnected.add(name);
          if (event.getState() == KeeperState.Expired) expired.add(name);
        });
        return client;
      }
      client.close();
    }
  }

  /** Sends one request at a time, and retries a failed one. */
  private static Queue<Sample> repeat(Callable<Stat> request) {
    Queue<Sample> samples = new ConcurrentLinkedQueue<>();
    Executors.newSingleThreadExecutor().submit(() -> {
      for (Sample sample = null; ; Thread.sleep(intervalMs)) {
        if (sample == null) {
          sample = new Sample();
          samples.add(sample);
        }
        try {
          sample.done(request.call().getMzxid());
          sample = null;
        } catch (KeeperException failure) {
          // A failed request needs no report of its own, because it shows as a stall.
        }
      }
    });
    return samples;
  }

  private static String json(Queue<Sample> samples, double endMs) {
    return samples.stream()
        .filter(each -> each.sentMs <= endMs)
        .map(each -> String.format(
            Locale.ROOT, "{\"zxid\":%d,\"sentMs\":%.3f,\"doneMs\":%.3f}", each.zxid, each.sentMs, Math.min(each.doneMs, endMs)))
        .collect(Collectors.joining(",", "[", "]"));
  }

  private static double nowMs() {
    return System.nanoTime() / 1e6;
  }
}
