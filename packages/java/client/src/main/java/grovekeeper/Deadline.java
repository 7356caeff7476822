package grovekeeper;

import grovekeeper.GroveException.Code;
import java.time.Duration;
import java.util.concurrent.*;
import java.util.function.BooleanSupplier;

/** Ends one thread's wait after a time limit, or once the object for which it waits is closed. Times are nanoseconds. */
final class Deadline {
    /** The unit of the client's polling intervals. */
    static final long TICK = TimeUnit.MILLISECONDS.toNanos(200);

    static final Duration NEVER = Duration.ofDays(36_500);

    private final BooleanSupplier isClosed;
    private final boolean isElastic;
    private long end;

    /** An elastic deadline does not count the time for which a slow link delays the response. */
    Deadline(Duration limit, boolean isElastic, BooleanSupplier isClosed) {
        this.isClosed = isClosed;
        this.isElastic = isElastic;
        end = System.nanoTime() + Math.min(TimeUnit.NANOSECONDS.convert(limit), NEVER.toNanos());
    }

    /** Returns a deadline for cleaning up, which continues while the client closes. */
    static Deadline forCleanup(Duration limit) {
        return new Deadline(limit, false, () -> false);
    }

    long remaining() {
        return end - System.nanoTime();
    }

    /** Returns how long the thread may block before it asks again, at most {@code wanted}. Throws if the wait is over. */
    long slice(long wanted) throws InterruptedException {
        if (isClosed.getAsBoolean()) {
            throw GroveException.of(Failure.CLOSED);
        }
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        if (remaining() <= 0) {
            throw GroveException.of(Code.TIMEOUT, "", "no result in time; check the cluster with `grove status`");
        }
        return Math.min(wanted, remaining());
    }

    void sleep(long time) throws InterruptedException {
        for (long until = System.nanoTime() + time; until - System.nanoTime() > 0; ) {
            TimeUnit.NANOSECONDS.sleep(slice(Math.min(TICK, until - System.nanoTime())));
        }
    }

    /** Returns the result of work on another thread, or throws its error. */
    <T> T await(Future<T> work) throws InterruptedException {
        while (true) {
            try {
                return work.get(work.isDone() ? 0 : slice(TICK), TimeUnit.NANOSECONDS);
            } catch (TimeoutException stillWorking) {
                // The next slice checks the deadline.
            } catch (ExecutionException e) {
                // A new exception has the stack of the waiting thread.
                Failure failure = e.getCause() instanceof GroveException known
                        ? known.failure
                        : Failure.of(Code.CONNECTIONLOSS, "", e.getCause().toString());
                throw (GroveException)
                        GroveException.of(failure).initCause(e.getCause().getCause());
            }
        }
    }

    void onCongestion(long time) {
        end += isElastic ? time : 0;
    }
}
