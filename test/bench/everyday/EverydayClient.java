import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLongArray;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

/** The everyday suite's program for ZooKeeper's Java client. See paced-load.ts. */
public final class EverydayClient {
  /** The client has no default. This is Grove's. */
  private static final int SESSION_TIMEOUT_MS = 10_000;
  private static final byte[] DATA = new byte[100];

  private static ZooKeeper[] sessions;
  private static AtomicLongArray changedAtNs;

  public static void main(String[] args) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
      failure.printStackTrace();
      System.exit(1);
    });
    sessions = new ZooKeeper[Integer.parseInt(args[1])];
    changedAtNs = new AtomicLongArray(sessions.length);
    for (int session = 0; session < sessions.length; session++) sessions[session] = open(args[0], session);
    System.out.println("ready");
    ExecutorService threads = Executors.newCachedThreadPool();
    new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).lines().forEach(line -> threads.execute(() -> {
      try {
        run(line.split(" ")[0], Integer.parseInt(line.split(" ")[1]));
      } catch (KeeperException | InterruptedException failure) {
        throw new IllegalStateException(line, failure);
      }
    }));
    System.exit(0);
  }

  private static ZooKeeper open(String endpoints, int session) throws Exception {
    ZooKeeper client = new ZooKeeper(endpoints, SESSION_TIMEOUT_MS, event -> {});
    for (String name : new String[] {"/data-", "/watched-", "/lock-"}) {
      client.create(name + session, DATA, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }
    client.addWatch("/watched-" + session, event -> {
      if (event.getType() == EventType.NodeDataChanged) report("watch", session, changedAtNs.get(session));
    }, AddWatchMode.PERSISTENT);
    return client;
  }

  private static void run(String operation, int session) throws KeeperException, InterruptedException {
    ZooKeeper client = sessions[session];
    long startNs = System.nanoTime();
    switch (operation) {
      case "watch" -> {
        changedAtNs.set(session, startNs);
        sessions[(session + 1) % sessions.length].setData("/watched-" + session, DATA, -1);
      }
      case "lock" -> {
        // The client has no lock recipe. These are the requests that an uncontended one makes.
        String own = client.create("/lock-" + session + "/lock-", new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL);
        client.getChildren("/lock-" + session, false);
        report(operation, session, startNs);
        client.delete(own, -1);
      }
      case "write" -> {
        client.setData("/data-" + session, DATA, -1);
        report(operation, session, startNs);
      }
      default -> {
        client.getData("/data-" + session, false, null);
        report(operation, session, startNs);
      }
    }
  }

  private static void report(String operation, int session, long startNs) {
    System.out.println(operation + " " + session + " " + (System.nanoTime() - startNs) / 1e6);
  }
}
