import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;

/** Contends for the lock with Curator over the ZooKeeper protocol. Reports to the test like lock_worker.py. */
final class CuratorWorker {
    private static final BufferedReader input = new BufferedReader(new InputStreamReader(System.in));

    static String say(String words) throws IOException {
        System.out.println(words);
        return input.readLine();
    }

    public static void main(String[] args) throws Exception {
        CuratorFramework client = CuratorFrameworkFactory.newClient(args[0], new ExponentialBackoffRetry(50, 10));
        client.start();
        while ("go".equals(say("wants"))) {
            InterProcessMutex lock = new InterProcessMutex(client, args[1]);
            lock.acquire();
            // The first participant holds the lock.
            String first = lock.getParticipantNodes().iterator().next();
            long token = client.checkExists().forPath(first).getCzxid();
            say("enters " + token);
            Thread.sleep(Long.parseLong(args[2]));
            say("works " + token);
            say("leaves " + token);
            lock.release();
        }
        client.close();
    }
}
