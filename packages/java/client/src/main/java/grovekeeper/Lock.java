package grovekeeper;

import static grove.v1.CoordinationServiceGrpc.getExistsMethod;

import grove.v1.Coordination.CallOptions;
import grove.v1.Coordination.ExistsRequest;
import grove.v1.Recipe.HoldState;
import grovekeeper.GroveException.Code;
import java.time.Duration;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A held lock, semaphore permit or leadership. The client renews it until it is closed or lost, and a lost lock is never
 * restored. It is not reentrant, and belongs to no thread. A write that the client begins meanwhile takes effect before the
 * next holder is admitted, or never. After a loss, the client's writes fail with {@code LOCKEXPIRED} until the lock is closed.
 */
public final class Lock implements AutoCloseable {
    static final String NODE_GONE = "the lock node was deleted, or its session has ended";

    private static final Duration CHECK_LIMIT = Duration.ofMillis(500);
    private static final String RELEASED = "the lock was released";
    private static final String NOT_RENEWED =
            "the znode was not renewed in time, because of an outage, a pause or a closed session";

    final Claim claim;
    /** A lost lock's node is deleted only after this work has ended. */
    volatile CompletableFuture<Void> work = CompletableFuture.completedFuture(null);

    private final long token;
    private final String node;
    /** Why the lock has ended, or null. */
    private final AtomicReference<String> end = new AtomicReference<>();

    private final CompletableFuture<GroveException> lost = new CompletableFuture<>();
    private volatile Future<?> nextRenewal = lost.copy();
    /** The reason to report if the validity ends now. */
    private volatile String expiryReason = NOT_RENEWED;

    Lock(Claim claim) {
        this.claim = claim;
        token = claim.response.getToken();
        node = claim.core.chroot.relative(claim.response.getZnode());
        claim.core.guard.held.add(this);
        scheduleRenewal();
    }

    /** Returns the fencing token, which is greater for each later holder. Make your resource reject smaller tokens. */
    public long token() {
        return token;
    }

    /** Returns the path of the lock node. */
    public String node() {
        return node;
    }

    /** Returns true if the lock is valid now. It checks the clock, so it is accurate immediately after a pause. */
    public boolean isHeld() {
        if (claim.core.lifecycle.isClosed()) {
            lose("the client was closed");
        } else if (!claim.hasSession()) {
            lose(Claim.SESSION_ENDED);
        } else if (claim.validUntil.hasPassed()) {
            lose(expiryReason);
        }
        return end.get() == null;
    }

    boolean isLost() {
        return !isHeld() && !end.get().equals(RELEASED);
    }

    /** Returns a stage that completes with the cause if the lock is lost. It never completes after a normal release. */
    public CompletionStage<GroveException> whenLost() {
        return lost.minimalCompletionStage();
    }

    /**
     * Releases the lock, after the client's running writes. If that takes over 3 s, the release continues in the background.
     *
     * @throws GroveException.LockLost if the lock was lost before, so that the work under it was not protected
     */
    @Override
    public void close() {
        if (isHeld()) {
            Lifecycle.despiteInterrupt(this::checkNode);
        }
        if (!release()) {
            throw lossError();
        }
    }

    GroveException lossError() {
        return GroveException.of(Code.LOCKLOST, claim.path, end.get());
    }

    /** A release does not show whether the lock node was deleted since the last renewal. */
    private void checkNode() throws InterruptedException {
        var request = ExistsRequest.newBuilder()
                .setPath(claim.core.chroot.absolute(node))
                .build();
        var options = CallOptions.newBuilder()
                .setMinZxid(Math.max(token, claim.core.requests.highestZxid.get()))
                .build();
        try {
            claim.core.queueing.send(
                    getExistsMethod(), request, options, Deadline.forCleanup(CHECK_LIMIT), failure -> {});
        } catch (GroveException e) {
            if (e.code() == Code.NONODE) {
                lose(NODE_GONE);
            }
        }
    }

    /** Returns false if the lock was lost. */
    boolean release() {
        if (stopHolding()) {
            claim.release();
        }
        return end.get().equals(RELEASED);
    }

    /** Ends the lock and its renewal, but keeps its node. Returns true if it was held until now. */
    boolean stopHolding() {
        boolean wasHeld = isHeld() && end.compareAndSet(null, RELEASED);
        claim.core.guard.held.remove(this);
        nextRenewal.cancel(false);
        return wasHeld;
    }

    /** Renews after a sixth of the remaining validity, which is about a tenth of the session timeout. */
    private void scheduleRenewal() {
        Lifecycle lifecycle = claim.core.lifecycle;
        long delay = claim.validUntil.remaining().toNanos() / 6;
        nextRenewal = lifecycle.onEventLoop(
                delay, () -> lifecycle.workers.execute(() -> Lifecycle.despiteInterrupt(this::renew)));
    }

    private void renew() throws InterruptedException {
        try {
            var deadline = new Deadline(claim.validUntil.remaining(), false, () -> !isHeld());
            if (claim.hold(claim.core.renewals, 1, deadline) == HoldState.HOLD_STATE_LOST) {
                lose(claim.response.getReason());
            }
            expiryReason = NOT_RENEWED;
        } catch (GroveException e) {
            if (claim.core.isTemporaryRefusal(e) && claim.validUntil.remaining().toNanos() > Deadline.TICK) {
                expiryReason = "the renewal was refused: " + e.getMessage();
                Lifecycle.LOG.debug("The renewal of {} is retried: {}", claim.path, e.getMessage());
            } else {
                lose(e.code() == Code.TIMEOUT ? expiryReason : e.getMessage());
            }
        }
        if (isHeld()) {
            scheduleRenewal();
        }
    }

    void lose(String reason) {
        if (end.compareAndSet(null, reason)) {
            nextRenewal.cancel(false);
            if (!claim.isLock()) {
                claim.core.guard.held.remove(this);
            }
            if (!claim.core.lifecycle.isClosed()) {
                Lifecycle.LOG.warn("Lost {}: {}", claim.path, reason);
            }
            claim.core.lifecycle.workers.execute(
                    () -> lost.complete(GroveException.of(Code.LOCKLOST, claim.path, reason)));
            work.thenRun(claim::releaseInBackground);
        }
    }
}
