package grovekeeper;

import java.time.Duration;

/**
 * A point in time on two clocks, for the validity of locks and sessions. The monotonic clock stops while the machine
 * sleeps, and the wall clock can be set back, so a moment has passed once either clock has reached it.
 */
record Moment(long nanoTime, long wallMs) {
    static Moment now() {
        return new Moment(System.nanoTime(), System.currentTimeMillis());
    }

    Moment plusMillis(long ms) {
        return new Moment(nanoTime + ms * 1_000_000, wallMs + ms);
    }

    Duration remaining() {
        return Duration.ofNanos(
                Math.min(nanoTime - System.nanoTime(), (wallMs - System.currentTimeMillis()) * 1_000_000));
    }

    boolean hasPassed() {
        return remaining().compareTo(Duration.ZERO) <= 0;
    }

    Moment orLater(Moment other) {
        return other.remaining().compareTo(remaining()) > 0 ? other : this;
    }
}
