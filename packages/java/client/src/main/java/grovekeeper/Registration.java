package grovekeeper;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

/** Keeps an instance of a service registered. If its znode is lost or overwritten, the client restores it. */
public final class Registration implements AutoCloseable {
    private final Core core;
    private final String path;
    private final Background keeper;
    private volatile ByteString data;
    private volatile Lock instance;

    Registration(Core core, String path, byte[] data) throws InterruptedException {
        this.core = core;
        this.path = path;
        this.data = ByteString.copyFrom(data);
        keeper = new Background(core.lifecycle);
        register(core.settings.retryTimeout());
        keeper.start("registration at " + path, this::keep, () -> instance.release());
    }

    /** Returns the path of the instance's znode, which changes if the instance is registered again. */
    public String node() {
        return instance.node();
    }

    /** Replaces the instance's data. It does not block; the next renewal stores the data, by default within about a second. */
    public void update(byte[] data) {
        this.data = ByteString.copyFrom(data);
        applyData();
    }

    private synchronized void applyData() {
        instance.claim.request =
                instance.claim.request.toBuilder().setData(data).build();
    }

    private void register(Duration limit) throws InterruptedException {
        var request = LockKind.INSTANCE.request.toBuilder().setData(data).build();
        var contender = new Contender(core, path, request);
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
