package grovekeeper;

import grovekeeper.GroveException.Code;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A held lock, semaphore permit or leadership. The client renews it until it is closed or lost, and a lost lock is never
 * restored. It is not reentrant, and any thread may close it. A write that the client begins meanwhile takes effect before the
 * next holder is admitted, or never. After a loss, the client's writes fail with {@code LOCKEXPIRED} until the lock is closed.
 */
public final class Lock implements AutoCloseable {
    static final String NODE_GONE = "the lock node was deleted, or its session was closed or has expired";
    private static final String RELEASED = "the lock was released";

    final Claim claim;
    /** Completes on the thread that notices the loss, so its dependents must not block. */
    final CompletableFuture<GroveException> lost = new CompletableFuture<>();
    /** A lost lock's node is deleted only after this work has ended. */
    volatile CompletableFuture<Void> work = CompletableFuture.completedFuture(null);
    /** The {@link Renewer} picks the lock with the lowest rank next. */
    volatile long renewalRank;
    /** A zxid at which the lock node was known to exist. Only the {@link Renewer} uses it. */
    long verifiedZxid;

    /** The thread that has acquired the lock. */
    final Thread acquirer = Thread.currentThread();

    /** A zxid that includes the writes of all previous holders. */
    final long grantZxid;

    private final long token;
    private final String node;
    /** Why the lock has ended, or null. */
    private final AtomicReference<String> end = new AtomicReference<>();

    private final AtomicBoolean isClosed = new AtomicBoolean();
    private final AtomicBoolean isEndObserved = new AtomicBoolean();

    Lock(Claim claim, long waitNanos) {
        this.claim = claim;
        token = claim.response.getToken();
        grantZxid = claim.response.getZxid();
        node = claim.core.chroot.relative(claim.response.getZnode());
        claim.core.renewer.onHeld(this);
        if (claim.isPlainLock()) {
            claim.core.observer.onLockAcquired(waitNanos);
        }
        claim.core.guard.held.add(this);
        if (claim.isLock()) {
            claim.core.guard.grants.incrementAndGet();
        }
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
        } else if (claim instanceof ItemClaim item && item.overdueAt.hasPassed()) {
            lose("the processing timeout has passed");
        } else if (!claim.hasSession()) {
            lose(Claim.SESSION_ENDED);
        } else if (claim.core.renewer.hasExpired()) {
            lose(claim.core.renewer.expiryReason());
        }
        return end.get() == null;
    }

    boolean isLost() {
        return !isHeld() && !end.get().equals(RELEASED);
    }

    /** Returns a stage that completes with the cause if the lock is lost. It never completes after a normal release. */
    public CompletionStage<GroveException> whenLost() {
        // The application's callbacks may block, so they get a thread of their own.
        return (lost.isDone() ? lost : lost.thenApplyAsync(cause -> cause, claim.core.lifecycle::runCallback))
                .minimalCompletionStage();
    }

    /**
     * Releases the lock, after the client's running writes. If that takes over 3 s, the release continues in the background.
     *
     * @throws GroveException.LockLost from the first call, if the lock was lost before, so that the work under it was not protected
     */
    @Override
    public void close() {
        boolean isFirst = !isClosed.getAndSet(true);
        if (!release() && isFirst) {
            throw lossError();
        }
    }

    GroveException lossError() {
        return GroveException.of(Code.LOCKLOST, claim.path, end.get());
    }

    /** Returns false if the lock was lost. */
    boolean release() {
        stopHolding();
        if (end.get().equals(RELEASED)) {
            claim.release();
            if (claim.wasDeletedByOthers && end.compareAndSet(RELEASED, NODE_GONE)) {
                onLost();
            }
            observeEnd();
        }
        return end.get().equals(RELEASED);
    }

    /** Ends the lock and its renewal, but keeps its node. Returns true if it was held until now. */
    boolean stopHolding() {
        boolean wasHeld = isHeld() && end.compareAndSet(null, RELEASED);
        claim.core.guard.held.remove(this);
        return wasHeld;
    }

    void lose(String reason) {
        // The outcome comes first, because the handler's thread releases the claim as soon as it sees the loss.
        if (end.get() == null && claim instanceof ItemClaim item) {
            item.fail(reason);
        }
        if (end.get() == null && end.compareAndSet(null, claim.core.stalls.explain(reason))) {
            if (!claim.guardsWrites()) {
                claim.core.guard.held.remove(this);
            }
            onLost();
            observeEnd();
            work.thenRun(claim::releaseInBackground);
        }
    }

    private void onLost() {
        if (!claim.core.lifecycle.isClosed()) {
            Lifecycle.LOG.warn("Lost {}: {}", claim.path, end.get());
        }
        lost.complete(lossError());
    }

    /** Closing the client releases its locks, which is no failure. */
    private void observeEnd() {
        if (claim.isPlainLock() && !isEndObserved.getAndSet(true)) {
            claim.core.observer.onLockEnded(!end.get().equals(RELEASED) && !claim.core.lifecycle.isClosed());
        }
    }
}
