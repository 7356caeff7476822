import java.io.BufferedReader;
import java.io.InputStreamReader;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;

/** Repeatedly acquires a lock with Curator. Prints each fencing token, and holds the lock until a line arrives on stdin. */
final class CuratorWorker {
    public static void main(String[] args) throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        try (CuratorFramework client = CuratorFrameworkFactory.newClient(args[0], new ExponentialBackoffRetry(50, 10))) {
            client.start();
            String reply = "again";
            while ("again".equals(reply)) {
                InterProcessMutex lock = new InterProcessMutex(client, args[1]);
                lock.acquire();
                // The first participant holds the lock.
                System.out.println(client.checkExists().forPath(lock.getParticipantNodes().iterator().next()).getCzxid());
                reply = input.readLine();
                lock.release();
            }
        }
    }
}
