import grovekeeper.GroveClient;

/** The calls of Grove's Java client that {@link Measurement} times. */
final class GroveLoad {
    public static void main(String[] args) throws Exception {
        Measurement.serve((endpoint, path, data) -> {
            var grove = GroveClient.connect(endpoint);
            String lockPath = path + "-lock";
            return new Measurement.Client(
                    () -> grove.get(path).data(),
                    () -> grove.set(path, data),
                    () -> grove.lock(lockPath).close(),
                    grove);
        });
    }
}
