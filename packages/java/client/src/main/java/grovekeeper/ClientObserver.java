package grovekeeper;

/**
 * Receives a client's measurements, for metrics. The methods are called concurrently, on the threads that do the work, so
 * they must not block. Their exceptions are logged.
 */
public interface ClientObserver {
    /**
     * Reports a call that has ended, or a stream that has opened, including those that the client makes by itself. {@code
     * method} is the name of the RPC, such as {@code GetData}. {@code outcome} is {@code OK}, {@code INTERRUPTED}, or the name
     * of a {@link GroveException.Code}. {@code nanos} includes all retries.
     */
    default void onCall(String method, String outcome, long nanos) {}

    /** Reports that a call is tried again. {@code reason} is the name of a {@link GroveException.Code}. */
    default void onRetry(String method, String reason) {}

    /** Reports that a lock, permit or leadership was acquired after this wait. */
    default void onLockAcquired(long waitNanos) {}

    /** Reports that an acquired lock was released or lost. */
    default void onLockEnded(boolean lost) {}
}
