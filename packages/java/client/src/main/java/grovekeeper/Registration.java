package grovekeeper;

import static grove.v1.CoordinationServiceGrpc.getSetDataMethod;

import com.google.protobuf.ByteString;
import grove.v1.Coordination.CallOptions;
import grove.v1.Coordination.SetDataRequest;
import java.util.concurrent.CompletableFuture;

/** Keeps an instance of a service registered. If its znode is lost or overwritten, the client restores it. */
public final class Registration implements AutoCloseable {
    private final Znodes client;
    private final String path;
    private volatile ByteString data;
    private volatile Lock instance;
    private volatile boolean isClosed;
    /** The last attempt to register again. */
    private volatile CompletableFuture<Void> restoring = CompletableFuture.completedFuture(null);

    Registration(Znodes client, String path, byte[] data) throws InterruptedException {
        this.client = client;
        this.path = path;
        this.data = Node.bytesOf(data);
        register();
    }

    /** Returns the path of the instance's znode, which changes if the instance is registered again. */
    public String node() {
        return instance.node();
    }

    /** Replaces the instance's data. If this method fails, the registration keeps or restores its previous data. */
    public void update(byte[] data) throws InterruptedException {
        Lock current = instance;
        String node = current.node();
        var request = SetDataRequest.newBuilder()
                .setPath(client.absolute(node))
                .setData(Node.bytesOf(data))
                .build();
        current.claim.storingData.lockInterruptibly();
        try {
            try {
                // Unlike `set`, this write does not depend on the client's locks.
                client.core.requests.write(
                        getSetDataMethod(), request, node, CallOptions.getDefaultInstance(), client.deadline());
            } catch (GroveException.NoNode e) {
                // The instance is about to be registered again, with the new data.
            }
            this.data = request.getData();
            applyData();
        } finally {
            current.claim.storingData.unlock();
        }
    }

    /** Each renewal stores the data of its request. The znode may have been created with older data, so it is renewed next. */
    private synchronized void applyData() {
        Lock current = instance;
        if (!current.claim.request.getData().equals(data)) {
            current.claim.request =
                    current.claim.request.toBuilder().setData(data).build();
            current.renewalRank = 0;
        }
    }

    private boolean isStopped() {
        return isClosed || client.core.lifecycle.isClosed();
    }

    private void register() throws InterruptedException {
        Core core = client.core;
        var request = LockKind.INSTANCE.request.toBuilder().setData(data).build();
        var contender = new Contender(core, path, request);
        contender.join(core.settings.retryTimeout());
        var deadline = new Deadline(core.settings.retryTimeout(), false, this::isStopped);
        instance = contender
                .await(core.lifecycle.deadline(Deadline.NEVER), deadline)
                .orElseThrow();
        applyData();
        if (isClosed) {
            instance.release();
        } else {
            instance.lost.thenRun(() -> core.lifecycle.recovery.execute(() -> restore(null)));
        }
    }

    /** Makes one attempt, so that a refused registration occupies no thread. {@code reported} is the last logged failure. */
    private void restore(String reported) {
        Lifecycle lifecycle = client.core.lifecycle;
        var attempt = new CompletableFuture<Void>();
        restoring = attempt;
        try {
            if (!isStopped()) {
                register();
            }
        } catch (Throwable e) {
            if (!isStopped() && !e.toString().equals(reported)) {
                Lifecycle.LOG.warn("The registration at {} has failed, and is retried every second", path, e);
            }
            lifecycle.onEventLoop(
                    Background.RETRY_INTERVAL, () -> lifecycle.recovery.execute(() -> restore(e.toString())));
        } finally {
            attempt.complete(null);
        }
    }

    /** Removes the instance. If no replica responds within 3 s, the removal continues in the background. */
    @Override
    public void close() {
        isClosed = true;
        Lifecycle.awaitUninterruptibly(restoring, Moment.now().plusMillis(Lifecycle.CLOSE_WAIT.toMillis()));
        instance.release();
    }
}
