package grovekeeper;

import static grove.v1.RecipeServiceGrpc.getHoldMethod;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import grove.v1.Recipe.*;
import grovekeeper.GroveException.Code;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;

/** One ID of the Hold call, and thus at most one lock node: from its first request until its release. */
final class Claim {
    final Core core;
    final String path;
    /** The request that renews the claim. It has the fencing token once a replica has responded. */
    volatile HoldRequest request;
    /** The last response. */
    volatile HoldResponse response = HoldResponse.getDefaultInstance();
    /** The end of the lock's validity, measured from the sending of a request. It has passed while the caller waits. */
    volatile Moment validUntil = Moment.now();
    /** Is called if the client closes, before the release. */
    volatile Runnable onClose = () -> {};

    private final Runnable cleanup = this::onClientClose;
    private final AtomicBoolean isReleasing = new AtomicBoolean();
    private final CountDownLatch released = new CountDownLatch(1);

    Claim(Core core, String path, HoldRequest template) {
        this.core = core;
        this.path = path;
        request = template.toBuilder()
                .setPath(core.chroot.absolute(path))
                .setId(UUID.randomUUID().toString())
                .setTimeoutMs(core.sessionTimeoutMs())
                .build();
        core.lifecycle.cleanups.add(cleanup);
    }

    /** Creates or renews the lock node, and waits for the lock for up to {@code waitMs}, which must be positive. */
    HoldState hold(Calls calls, long waitMs, Deadline deadline) throws InterruptedException {
        var answer = calls.send(
                getHoldMethod(), request.toBuilder().setWaitMs((int) waitMs).build(), deadline);
        response = answer.response();
        if (response.getState() == HoldState.HOLD_STATE_HELD) {
            validUntil = validUntil.orLater(answer.rpc().sent.plusMillis(response.getValidMs()));
        }
        if (request.getToken() == 0) {
            request = request.toBuilder().setToken(response.getToken()).build();
        }
        return response.getState();
    }

    /** Releases the claim. If the cluster does not respond soon, the release continues in the background. */
    void release() {
        Lifecycle.despiteInterrupt(() -> {
            if (isReleasing.getAndSet(true)) {
                released.await(Lifecycle.CLOSE_WAIT.toNanos(), NANOSECONDS);
            } else if (!sendRelease(Lifecycle.CLOSE_WAIT)) {
                core.lifecycle.workers.execute(this::finishRelease);
            }
        });
    }

    void releaseInBackground() {
        if (!isReleasing.getAndSet(true)) {
            core.lifecycle.workers.execute(this::finishRelease);
        }
    }

    /** Tries for as long as the lock node can last without a renewal. */
    private void finishRelease() {
        if (!sendRelease(core.settings.sessionTimeout())) {
            onReleased();
        }
    }

    /** Returns false if another try may succeed. */
    private boolean sendRelease(Duration limit) {
        var deadline = Deadline.forCleanup(limit);
        try {
            // The next holder must not be overtaken by a write that this holder has given up.
            core.requests.settleAbandonedWrites(deadline);
            core.queueing.send(
                    getHoldMethod(),
                    request.toBuilder().setRelease(true).clearData().build(),
                    deadline);
            core.requests.onLockChange();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (GroveException e) {
            if (e.code() == Code.TIMEOUT) {
                return false;
            }
            Lifecycle.LOG.debug("A lock node of {} remains until it expires: {}", path, e.getMessage());
        }
        onReleased();
        return true;
    }

    private void onClientClose() {
        onClose.run();
        release();
    }

    private void onReleased() {
        core.lifecycle.cleanups.remove(cleanup);
        released.countDown();
    }
}
