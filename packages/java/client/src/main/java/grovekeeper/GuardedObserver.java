package grovekeeper;

/** Keeps a failure of the application's observer from changing the result of the observed work. */
record GuardedObserver(ClientObserver observer) implements ClientObserver {
    @Override
    public void onCall(String method, String outcome, long nanos) {
        Background.callListener(() -> observer.onCall(method, outcome, nanos));
    }

    @Override
    public void onRetry(String method, String reason) {
        Background.callListener(() -> observer.onRetry(method, reason));
    }

    @Override
    public void onLockAcquired(long waitNanos) {
        Background.callListener(() -> observer.onLockAcquired(waitNanos));
    }

    @Override
    public void onLockEnded(boolean lost) {
        Background.callListener(() -> observer.onLockEnded(lost));
    }
}
