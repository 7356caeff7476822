package grovekeeper;

import static grove.v1.CoordinationServiceGrpc.getGetEphemeralsMethod;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import grove.v1.Coordination.GetEphemeralsRequest;
import grove.v1.Recipe.HoldState;
import grovekeeper.GroveException.Code;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Keeps all locks of a client valid, with one thread and at most two calls per round. A round renews one lock, which extends
 * the validity of all, because they share a session. It then looks for the other lock nodes in a list of the session's znodes.
 */
final class Renewer {
    private static final long INTERVAL_MIN = Deadline.TICK / 10;

    private final Core core;
    private final Background thread;
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private final AtomicLong ranks = new AtomicLong();
    private final AtomicReference<Moment> validUntil = new AtomicReference<>(Moment.now());
    /** The nanoseconds between two rounds that the cluster has asked for. */
    private volatile long interval;
    /** The reason to report if the validity ends now, or null if nothing was refused. */
    private volatile String refusal;

    private long lastRound;

    Renewer(Core core) {
        this.core = core;
        thread = new Background(core.lifecycle);
    }

    /** Extends the validity of all locks to that of one that was just granted or renewed. */
    void onHeld(Lock lock) {
        Claim claim = lock.claim;
        lock.renewalRank = ranks.incrementAndGet();
        validUntil.accumulateAndGet(claim.validUntil, Moment::orLater);
        interval = MILLISECONDS.toNanos(claim.response.getNextCallMs());
        refusal = null;
        if (!isStarted.getAndSet(true)) {
            lastRound = System.nanoTime();
            thread.start("renewal of the locks", this::runRound, () -> {});
        }
    }

    boolean hasExpired() {
        return validUntil.get().hasPassed();
    }

    String expiryReason() {
        return Objects.requireNonNullElse(refusal, "the znode was not renewed in time");
    }

    /** Rounds become more frequent as the validity runs out, so its end is noticed in time. */
    private long pause() {
        long wanted = core.guard.held.stream().anyMatch(Lock::isHeld)
                ? Math.min(interval, validUntil.get().remaining().toNanos() / 6)
                : interval;
        return Math.max(INTERVAL_MIN, wanted);
    }

    private void runRound() throws InterruptedException {
        thread.forever().sleep(lastRound + pause() - System.nanoTime());
        lastRound = System.nanoTime();
        Queue<Lock> locks = new PriorityQueue<>(Comparator.comparingLong(lock -> lock.renewalRank));
        core.guard.held.stream().filter(Lock::isHeld).forEach(locks::add);
        boolean wasListed = false;
        try {
            // If the list is refused, for example by the rate limit, each lock is verified by a renewal, which is
            // exempt.
            for (Lock lock = locks.poll(); lock != null; lock = locks.poll()) {
                if (renew(lock) && !wasListed) {
                    wasListed = true;
                    verifyByListing(locks, lock.claim);
                }
            }
        } catch (GroveException e) {
            refusal = e.code() == Code.TIMEOUT ? refusal : "the renewal was refused: " + e.getMessage();
            Lifecycle.LOG.debug("The renewal of the locks is retried: {}", e.getMessage());
        }
        core.guard.checkLocks();
    }

    /** Returns false if this lock has ended. Throws if the failure concerns all locks. */
    private boolean renew(Lock lock) throws InterruptedException {
        try {
            var deadline = new Deadline(validUntil.get().remaining(), false, () -> !lock.isHeld());
            if (lock.claim.hold(core.renewals, 1, deadline) == HoldState.HOLD_STATE_HELD) {
                onHeld(lock);
                lock.verifiedZxid = lock.claim.response.getZxid();
                return true;
            }
            lock.lose(lock.claim.response.getReason());
        } catch (GroveException e) {
            if (e.code() == Code.TIMEOUT || core.isTemporaryRefusal(e)) {
                throw e;
            }
            lock.lose(e.getMessage());
        }
        return false;
    }

    /** Removes the locks whose state is known as of the renewal of {@code renewed}. An unchanged cluster needs no call. */
    private void verifyByListing(Collection<Lock> locks, Claim renewed) throws InterruptedException {
        long zxid = renewed.response.getZxid();
        locks.removeIf(lock -> lock.verifiedZxid >= zxid);
        if (locks.isEmpty()) {
            return;
        }
        // The highest zxid includes the grants of all these locks.
        var options = renewed.options.toBuilder().setMinZxid(Math.max(zxid, core.requests.highestZxid.get()));
        var request = GetEphemeralsRequest.getDefaultInstance();
        Deadline deadline = core.lifecycle.deadline(Duration.ofNanos(pause()));
        try {
            var listed = core.renewals
                    .send(getGetEphemeralsMethod(), request, options.build(), deadline, failure -> {})
                    .response();
            Set<String> paths = new HashSet<>(listed.getPathsList());
            for (Lock lock : locks) {
                lock.verifiedZxid = listed.getZxid();
                if (!paths.contains(lock.claim.response.getZnode())) {
                    lock.lose("the lock node was deleted, or the client may no longer read it");
                }
            }
            locks.clear();
        } catch (GroveException e) {
            Lifecycle.LOG.debug("The session's znodes were not listed: {}", e.getMessage());
        }
    }
}
