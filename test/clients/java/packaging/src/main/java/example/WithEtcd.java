package example;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.grpc.Status;

/** Calls the plaintext replica with both clients. The replica does not implement etcd's service. */
public class WithEtcd {
    public static void main(String[] args) throws InterruptedException {
        try (var etcd = Client.builder().endpoints("http://" + args[0]).build()) {
            var read = etcd.getKVClient().get(ByteSequence.from(new byte[] {1}));
            System.out.println(read.handle((value, error) -> Status.fromThrowable(error).getCode()).join());
            Main.main(args);
        }
        System.exit(0);
    }
}
