package grovekeeper;

import static grove.v1.CoordinationServiceGrpc.getSetDataMethod;

import com.google.protobuf.ByteString;
import grove.v1.Coordination.CallOptions;
import grove.v1.Coordination.SetDataRequest;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** Keeps an instance of a service registered. If its znode is lost or overwritten, the client restores it. */
public final class Registration implements AutoCloseable {
    private final Znodes client;
    private final String path;
    private final Background keeper;
    private volatile ByteString data;
    private volatile Lock instance;

    Registration(Znodes client, String path, byte[] data) throws InterruptedException {
        this.client = client;
        this.path = path;
        this.data = ByteString.copyFrom(data);
        keeper = new Background(client.core.lifecycle);
        register(client.core.settings.retryTimeout());
        keeper.start("registration at " + path, this::keep, () -> instance.release());
    }

    /** Returns the path of the instance's znode, which changes if the instance is registered again. */
    public String node() {
        return instance.node();
    }

    /** Replaces the instance's data. If this method fails, the registration keeps or restores its previous data. */
    public void update(byte[] data) throws InterruptedException {
        String node = node();
        var request = SetDataRequest.newBuilder()
                .setPath(client.absolute(node))
                .setData(ByteString.copyFrom(data))
                .build();
        try {
            // Unlike `set`, this write does not depend on the client's locks.
            client.core.requests.write(
                    getSetDataMethod(), request, node, CallOptions.getDefaultInstance(), client.deadline());
        } catch (GroveException.NoNode e) {
            // The instance is about to be registered again, with the new data.
        }
        this.data = request.getData();
        applyData();
    }

    /** Each renewal stores the data of its request. */
    private synchronized void applyData() {
        instance.claim.request =
                instance.claim.request.toBuilder().setData(data).build();
    }

    private void register(Duration limit) throws InterruptedException {
        var request = LockKind.INSTANCE.request.toBuilder().setData(data).build();
        var contender = new Contender(client.core, path, request);
        contender.join(limit);
        instance = contender.await(keeper.forever(), keeper.forever()).orElseThrow();
        applyData();
    }

    private void keep() throws InterruptedException {
        var lost = new CountDownLatch(1);
        if (instance.isHeld()) {
            instance.whenLost().thenRun(lost::countDown);
            lost.await();
        }
        register(Deadline.NEVER);
    }

    /** Removes the instance. If no replica responds within 3 s, the removal continues in the background. */
    @Override
    public void close() {
        keeper.stop();
    }
}
