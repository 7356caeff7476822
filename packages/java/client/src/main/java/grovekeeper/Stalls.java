package grovekeeper;

/** Notices that the process has not run, so that a lost lock or session is not blamed on the cluster. */
final class Stalls {
    /** Null until the first session has opened. */
    private Moment lastTick;

    private long sessionTimeoutMs;
    private long stalledMs;
    /** Until then, the last stall can be the cause of a loss. */
    private Moment blamedUntil = Moment.now();

    /** Runs once per tick, until the client is closed. */
    synchronized void observe(Lifecycle lifecycle, long sessionTimeoutMs) {
        this.sessionTimeoutMs = sessionTimeoutMs;
        measure();
        lastTick = Moment.now();
        lifecycle.onEventLoop(Deadline.TICK, () -> observe(lifecycle, sessionTimeoutMs));
    }

    private void measure() {
        long lateMs = lastTick == null
                ? 0
                : -lastTick.remaining().plusNanos(Deadline.TICK).toMillis();
        if (lateMs > sessionTimeoutMs / 3) {
            stalledMs = lateMs;
            blamedUntil = Moment.now().plusMillis(sessionTimeoutMs);
        }
    }

    /** Adds a recent stall to the reason for a loss. */
    synchronized String explain(String reason) {
        // After a stall, this thread may run before the timer.
        measure();
        return blamedUntil.hasPassed()
                ? reason
                : reason + ", after this process stalled for " + stalledMs
                        + " ms; check for a freeze or a long garbage collection";
    }
}
