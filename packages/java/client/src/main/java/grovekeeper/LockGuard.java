package grovekeeper;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps a write that begins under a lock from taking effect under the next holder. The write is conditional on the lock's
 * session, which covers an expiry, and a release waits for the write.
 */
final class LockGuard {
    /** The locks and registrations that have neither been released nor reported as lost. */
    final Set<Lock> held = ConcurrentHashMap.newKeySet();

    private final Set<Write> running = ConcurrentHashMap.newKeySet();

    /** A write, from the application's call until that call ends. */
    final class Write implements AutoCloseable {
        /** Is 0 if the client holds no lock. */
        final long lockSessionId;

        private final CompletableFuture<Void> ended = new CompletableFuture<>();

        private Write() {
            // In this order, a concurrent release either waits for the write, or has ended its lock before the write.
            running.add(this);
            lockSessionId = held.stream()
                    .filter(lock -> lock.claim.isLock())
                    .mapToLong(lock -> lock.claim.sessionId())
                    .min()
                    .orElse(0);
        }

        @Override
        public void close() {
            running.remove(this);
            ended.complete(null);
        }
    }

    Write beginWrite() {
        return new Write();
    }

    /** Waits until each write that has begun so far has a result, or has been abandoned. */
    void awaitWrites(Deadline deadline) throws InterruptedException {
        for (Write write : List.copyOf(running)) {
            deadline.await(write.ended);
        }
    }

    /** Makes each lock notice that its session has ended or its client is closed. */
    void checkLocks() {
        held.forEach(Lock::isHeld);
    }
}
