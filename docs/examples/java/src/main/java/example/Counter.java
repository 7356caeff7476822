package example;

import com.google.protobuf.ByteString;
import grove.v1.Coordination.Consistency;
import grove.v1.Coordination.GetDataRequest;
import grove.v1.Coordination.GetDataResponse;
import grove.v1.Coordination.PutRequest;
import grove.v1.CoordinationServiceGrpc;
import grove.v1.CoordinationServiceGrpc.CoordinationServiceBlockingStub;
import io.grpc.Channel;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Increments a counter with compare-and-set, and prints the new value. */
public final class Counter {
    /** The expected mzxid of a znode that must not exist. */
    private static final long ABSENT = -1;

    public static void main(String[] args) throws InterruptedException, IOException {
        if (args.length != 1) {
            System.err.println("usage: Counter PATH");
            System.exit(2);
        }
        try (var grove = GroveConnection.fromEnvironment()) {
            System.out.println(increment(grove, args[0]));
        } catch (GroveException error) {
            System.err.println("cannot increment " + args[0] + ": " + error.getMessage());
            System.exit(1);
        }
    }

    static long increment(GroveConnection grove, String path) throws GroveException, InterruptedException {
        while (true) {
            GetDataResponse current = read(grove, path);
            long next = current == null ? 1 : Long.parseLong(current.getData().toStringUtf8()) + 1;
            PutRequest.Builder put = PutRequest.newBuilder()
                    .setPath(path)
                    .setData(ByteString.copyFromUtf8(Long.toString(next)))
                    .setExpectedMzxid(current == null ? ABSENT : current.getStat().getMzxid());
            try {
                grove.call((channel, options) -> stub(channel).put(put.setCall(options).build()));
                return next;
            } catch (GroveException error) {
                // BADVERSION means that another client wrote first, so read again.
                if (!error.name().equals("BADVERSION")) {
                    throw error;
                }
            }
        }
    }

    private static CoordinationServiceBlockingStub stub(Channel channel) {
        return CoordinationServiceGrpc.newBlockingStub(channel).withDeadlineAfter(GroveConnection.DEADLINE_MS, TimeUnit.MILLISECONDS);
    }

    /** Returns the latest state of a znode, or null if the znode does not exist. */
    private static GetDataResponse read(GroveConnection grove, String path) throws GroveException, InterruptedException {
        try {
            return grove.call((channel, options) -> stub(channel).getData(GetDataRequest.newBuilder()
                    .setPath(path)
                    .setCall(options.toBuilder().setConsistency(Consistency.CONSISTENCY_LINEARIZABLE))
                    .build()));
        } catch (GroveException error) {
            if (error.name().equals("NONODE")) {
                return null;
            }
            throw error;
        }
    }
}
