import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;

/** The calls of Apache Curator that {@link Measurement} times. */
final class CuratorLoad {
    public static void main(String[] args) throws Exception {
        Measurement.serve((endpoint, path, data) -> {
            // Ensemble tracking would let Curator move to another replica.
            var curator = CuratorFrameworkFactory.builder()
                    .connectString(endpoint)
                    .ensembleTracker(false)
                    .retryPolicy(new ExponentialBackoffRetry(100, 5))
                    .build();
            curator.start();
            var mutex = new InterProcessMutex(curator, path + "-lock");
            return new Measurement.Client(
                    () -> curator.getData().forPath(path),
                    () -> curator.setData().forPath(path, data),
                    () -> {
                        mutex.acquire();
                        mutex.release();
                    },
                    curator);
        });
    }
}
