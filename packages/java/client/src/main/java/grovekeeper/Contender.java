package grovekeeper;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import grove.v1.Recipe.HoldRequest;
import grove.v1.Recipe.HoldState;
import grovekeeper.GroveException.Code;
import java.time.Duration;
import java.util.*;

/** Waits in the queue of a lock, with a new {@link Claim} whenever it has lost its place. One thread at a time uses it. */
final class Contender {
    /** A wait with a time limit allows this much more for a failover, so that only an outage ends with an exception. */
    private static final Duration RESPONSE_MARGIN = Duration.ofSeconds(3);

    private static final long CONTENDED_MS = 1_000;
    private static final Set<Code> OUTLASTED = Set.of(Code.NOAUTH, Code.QUOTAEXCEEDED, Code.OUTCOMEUNKNOWN);

    private final Core core;
    private final String path;
    private final ClaimFactory claims;
    private Claim claim;
    /** The {@code nanoTime} at which the current wait began, or null. */
    private Long waitingSince;

    interface ClaimFactory {
        Claim create(Deadline deadline) throws InterruptedException;
    }

    Contender(Core core, String path, HoldRequest template) {
        this(core, path, deadline -> new Claim(core, path, template, deadline));
    }

    Contender(Core core, String path, ClaimFactory claims) {
        this.core = core;
        this.path = path;
        this.claims = claims;
    }

    /** Joins the queue, and waits. Returns nothing if others still hold the lock after {@code wait}. */
    Optional<Lock> acquire(Duration wait) throws InterruptedException {
        Deadline busy = core.lifecycle.deadline(wait);
        Deadline deadline = withMargin(core, busy);
        // If the cluster has just queued this client at the path, the setup is right, and the first call can wait
        // already.
        Moment contended = core.contendedUntil.get(path);
        if (contended == null || contended.hasPassed() || busy.remaining() <= Background.RETRY_INTERVAL) {
            join(Collections.min(List.of(Duration.ofNanos(deadline.remaining()), core.settings.retryTimeout())));
        }
        return await(busy, deadline);
    }

    /** Returns the deadline for the calls of a wait that ends with {@code busy}. */
    static Deadline withMargin(Core core, Deadline busy) {
        return core.lifecycle.deadline(
                Duration.ofNanos(Math.max(0, busy.remaining())).plus(RESPONSE_MARGIN));
    }

    /** Logs a refusal that an established wait outlasts, and sleeps until the next attempt. Throws any other error. */
    static void outlast(Core core, String path, GroveException e, Deadline deadline) throws InterruptedException {
        if (!core.isTemporaryRefusal(e) && !OUTLASTED.contains(e.code())) {
            throw e;
        }
        Lifecycle.LOG.warn("The wait for {} is retried in a second: {}", path, e.getMessage());
        deadline.sleep(Background.RETRY_INTERVAL);
    }

    /** Sends the first request. Any refusal is reported, because its cause may be a mistake in the setup. */
    void join(Duration limit) throws InterruptedException {
        step(1, core.lifecycle.deadline(limit));
        if (claim != null && claim.response.getState() == HoldState.HOLD_STATE_QUEUED) {
            core.contendedUntil.values().removeIf(Moment::hasPassed);
            core.contendedUntil.put(path, Moment.now().plusMillis(CONTENDED_MS));
        }
    }

    /** Waits for the lock through outages and refusals, until {@code busy} has passed. */
    Optional<Lock> await(Deadline busy, Deadline deadline) throws InterruptedException {
        while (claim == null || claim.validUntil.hasPassed()) {
            if (claim != null && busy.remaining() <= 0 && claim.response.getState() == HoldState.HOLD_STATE_QUEUED) {
                leave();
                return Optional.empty();
            }
            try {
                step(Math.max(1, Math.min(waitMs(), NANOSECONDS.toMillis(busy.remaining()))), deadline);
            } catch (GroveException e) {
                outlast(core, path, e, deadline);
            }
        }
        core.requests.observe(claim.response);
        var lock = new Lock(claim, System.nanoTime() - waitingSince);
        waitingSince = null;
        claim = null;
        return Optional.of(lock);
    }

    /** Long calls keep a long queue cheap. Near its head, short calls give the grant more of its validity. */
    private long waitMs() {
        return Math.min(
                1_000 + 20L * (claim == null ? 0 : claim.response.getAhead()), core.sessionTimeoutMs() * 2L / 5);
    }

    /** Calls Hold once. After a failure, it leaves the queue, because a caller that cannot renew would block the others. */
    private void step(long waitMs, Deadline deadline) throws InterruptedException {
        waitingSince = Objects.requireNonNullElse(waitingSince, System.nanoTime());
        try {
            deadline.slice(0);
            claim = claim == null ? claims.create(deadline) : claim;
            if (claim.hold(core.queueing, waitMs, deadline) == HoldState.HOLD_STATE_LOST) {
                leave();
            }
        } catch (InterruptedException | GroveException e) {
            boolean isTimeout = e instanceof GroveException failure && failure.code() == Code.TIMEOUT;
            if (claim != null && isTimeout) {
                claim.releaseInBackground();
                claim = null;
            }
            leave();
            throw e;
        }
    }

    void leave() {
        if (claim != null) {
            claim.release();
            claim = null;
        }
    }
}
