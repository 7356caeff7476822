package grovekeeper;

import static grove.v1.CoordinationServiceGrpc.getDeleteMethod;
import static grove.v1.RecipeServiceGrpc.getHoldMethod;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import com.google.protobuf.Message;
import grove.v1.Coordination.CallOptions;
import grove.v1.Coordination.DeleteRequest;
import grove.v1.Recipe.*;
import grovekeeper.GroveException.Code;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;

/**
 * One ID of the Hold call, and thus at most one lock node: from its first request until its release. The node belongs to the
 * client's session, so it does not expire by itself, and every claim must be released.
 */
sealed class Claim permits ItemClaim, BarrierClaim {
    static final String SESSION_ENDED = "the session was closed or has expired";
    /** A Delete that takes longer may be waiting for the rate limit, from which a release with Hold is exempt. */
    private static final Duration DELETE_LIMIT = Duration.ofMillis(500);

    final Core core;
    final String path;
    /** The request that renews the claim. It has the fencing token once a replica has responded. */
    volatile HoldRequest request;
    /** The last response. */
    volatile HoldResponse response = HoldResponse.getDefaultInstance();
    /** The end of the lock's validity, measured from the sending of a request. It has passed while the caller waits. */
    volatile Moment validUntil = Moment.now();

    /** Is true if the release has found the lock node missing. */
    volatile boolean wasDeletedByOthers;

    /** Is held by a call that may store data in the node, so that a renewal never overwrites newer data. */
    final ReentrantLock storingData = new ReentrantLock();

    final CallOptions options;
    final CompletableFuture<Void> released = new CompletableFuture<>();
    private final AtomicBoolean isReleasing = new AtomicBoolean();
    private volatile boolean wasGranted;

    /** A response, and the time at which its request was sent. */
    record Reply(HoldResponse response, Moment sent) {}

    Claim(Core core, String path, HoldRequest template, Deadline deadline) throws InterruptedException {
        this.core = core;
        this.path = path;
        request = template.toBuilder()
                .setPath(core.chroot.absolute(path))
                .setId(UUID.randomUUID().toString())
                .build();
        core.createChroot(deadline);
        options = core.session.options(deadline).toBuilder()
                .setZxidBeforeFirstAttempt(core.requests.recentZxid(core.queueing, deadline))
                .build();
    }

    long sessionId() {
        return options.getSessionId();
    }

    /** Returns false for a registration, which excludes nobody. */
    boolean isLock() {
        return request.getKind() != HoldKind.HOLD_KIND_INSTANCE;
    }

    /** Returns true if the client's writes depend on this claim. Losing an item must not disturb the other handlers. */
    boolean guardsWrites() {
        return isLock() && !(this instanceof ItemClaim);
    }

    /** Returns true for a lock, a permit or a leadership. */
    boolean isPlainLock() {
        return isLock() && getClass() == Claim.class;
    }

    boolean hasSession() {
        return core.session.isCurrent(sessionId());
    }

    /** Creates or renews the lock node, and waits for the lock for up to {@code waitMs}, which must be positive. */
    HoldState hold(Calls calls, long waitMs, Deadline deadline) throws InterruptedException {
        var answer = sendHold(calls, (int) waitMs, deadline);
        response = answer != null && hasSession()
                ? answer.response()
                : HoldResponse.newBuilder()
                        .setState(HoldState.HOLD_STATE_LOST)
                        .setReason(SESSION_ENDED)
                        .build();
        if (response.getState() == HoldState.HOLD_STATE_HELD) {
            wasGranted = true;
            validUntil = validUntil.orLater(answer.sent().plusMillis(response.getValidMs()));
        }
        if (request.getToken() == 0) {
            request = request.toBuilder().setToken(response.getToken()).build();
        }
        return response.getState();
    }

    /** Returns null if the session has ended. */
    Reply sendHold(Calls calls, int waitMs, Deadline deadline) throws InterruptedException {
        boolean mayStore = storingData.tryLock();
        try {
            var hold = request.toBuilder().setWaitMs(waitMs);
            var answer = send(calls, getHoldMethod(), (mayStore ? hold : hold.clearData()).build(), deadline);
            return answer == null ? null : new Reply(answer.response(), answer.rpc().sent);
        } finally {
            if (mayStore) {
                storingData.unlock();
            }
        }
    }

    void sendRelease(Deadline deadline) throws InterruptedException {
        send(
                core.queueing,
                getHoldMethod(),
                request.toBuilder().setRelease(true).clearData().build(),
                deadline);
        // The response has no zxid.
        core.requests.onLockChange();
    }

    /** Returns null if the session has ended. */
    <Q extends Message, R> Calls.Answer<R> send(
            Calls calls, MethodDescriptor<Q, R> method, Q message, Deadline deadline) throws InterruptedException {
        try {
            return calls.send(method, message, options, deadline, failure -> {});
        } catch (GroveException e) {
            if (e.code() != Code.SESSIONEXPIRED) {
                throw e;
            }
            core.session.onEnded(sessionId());
            return null;
        }
    }

    /** Releases the claim, on the caller's thread. If the cluster does not respond soon, the release continues in the background. */
    void release() {
        Moment limit = Moment.now().plusMillis(Lifecycle.CLOSE_WAIT.toMillis());
        if (!isReleasing.getAndSet(true)) {
            try {
                Lifecycle.despiteInterrupt(() -> {
                    var deadline = new Deadline(Lifecycle.CLOSE_WAIT, false, this::isReleasedWithSession);
                    settleWrites(deadline);
                    if (!deleteNode()) {
                        sendRelease(deadline);
                    }
                    onReleased();
                });
            } catch (GroveException e) {
                Lifecycle.LOG.debug("The release of {} continues in the background: {}", path, e.getMessage());
            } finally {
                continueRelease();
            }
        }
        Lifecycle.awaitUninterruptibly(released, limit);
    }

    /**
     * Releases a granted lock with Delete, which unlike Hold also shows whether the lock node still existed. There is one
     * attempt, because a retry could not tell who has deleted the node. Returns false if a release is still needed.
     */
    private boolean deleteNode() throws InterruptedException {
        String znode = response.getZnode();
        if (!wasGranted || !isPlainLock() || znode.isEmpty()) {
            return false;
        }
        var delete = DeleteRequest.newBuilder().setPath(znode).setAsOwner(true).build();
        var deadline = new Deadline(DELETE_LIMIT, false, this::isReleasedWithSession);
        try {
            var answer = core.queueing.send(getDeleteMethod(), delete, options, deadline, failure -> {
                if (failure.isRetryable()) {
                    throw GroveException.of(failure);
                }
            });
            core.requests.observe(answer.response());
            return true;
        } catch (GroveException e) {
            wasDeletedByOthers = e.code() == Code.NONODE || e.code() == Code.SESSIONEXPIRED;
            return false;
        }
    }

    private void settleWrites(Deadline deadline) throws InterruptedException {
        if (wasGranted && isLock()) {
            core.settleWrites(deadline);
        }
    }

    /** Records that no release is needed any more. */
    void onReleased() {
        isReleasing.set(true);
        released.complete(null);
    }

    void releaseInBackground() {
        if (!isReleasing.getAndSet(true)) {
            continueRelease();
        }
    }

    private void continueRelease() {
        if (released.isDone() || isReleasedWithSession()) {
            onReleased();
        } else {
            core.lifecycle.recovery.execute(() -> {
                Lifecycle.despiteInterrupt(this::releaseOrEndSession);
                onReleased();
            });
        }
    }

    private boolean isReleasedWithSession() {
        return core.lifecycle.isClosed() || !hasSession();
    }

    /** Tries through any outage. If the cluster keeps refusing, only the end of the session can remove the lock node. */
    private void releaseOrEndSession() throws InterruptedException {
        var deadline = new Deadline(Deadline.NEVER, false, this::isReleasedWithSession);
        for (Duration refused = Duration.ZERO; !isReleasedWithSession(); ) {
            try {
                settleWrites(deadline);
                sendRelease(deadline);
                return;
            } catch (GroveException e) {
                // An invalid request has created no lock node.
                if (e.code() == Code.BADARGUMENTS || isReleasedWithSession()) {
                    return;
                }
                Lifecycle.LOG.warn("The release of {} was refused: {}", path, e.getMessage());
                // Only a fresh refusal ends the session. After the pause, the client may have acquired locks again.
                if (refused.compareTo(core.settings.sessionTimeout()) >= 0) {
                    core.session.onEnded(sessionId());
                    return;
                }
                NANOSECONDS.sleep(Background.RETRY_INTERVAL);
                refused = refused.plusNanos(Background.RETRY_INTERVAL);
            }
        }
    }
}
