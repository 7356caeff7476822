package grovekeeper;

import grove.v1.Recipe.HoldKind;
import grove.v1.Recipe.HoldRequest;
import grovekeeper.GroveException.Code;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps a write that begins under a lock from taking effect under the next holder. The write is conditional on the lock's
 * session, which covers an expiry, and a release waits for the write. No write begins while a lost lock is unreleased.
 */
final class LockGuard {
    /** The locks that the application has not released, including lost ones, and the current registrations and items. */
    final Set<Lock> held = ConcurrentHashMap.newKeySet();

    /** Counts the locks that were added to {@code held}, so that a cache need not search it for each read. */
    final AtomicLong grants = new AtomicLong();

    private final Set<Write> running = ConcurrentHashMap.newKeySet();

    /** A write, from the application's call until that call ends. */
    final class Write implements AutoCloseable {
        /** Is 0 if the client holds no lock. */
        final long lockSessionId;

        private final List<Lock> locks;
        private final CompletableFuture<Void> ended = new CompletableFuture<>();

        private Write() {
            // In this order, a concurrent release either waits for the write, or has ended its lock before the write.
            running.add(this);
            locks = held.stream().filter(lock -> lock.claim.guardsWrites()).toList();
            lockSessionId = locks.stream()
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

    /** Begins a write of the application. The client cannot tell which lock protects it, so it depends on all of them. */
    Write beginWrite(String path) {
        var write = new Write();
        for (Lock lock : write.locks) {
            if (lock.isLost() && !lock.claim.core.lifecycle.isClosed()) {
                write.close();
                throw GroveException.of(
                        Code.LOCKEXPIRED,
                        path,
                        "this client has lost the lock " + lock.claim.path + "; stop the work, and close that lock");
            }
        }
        return write;
    }

    /** Throws if the request conflicts with a lock of the calling thread. Returns true if it is for a second read lock. */
    boolean checkReentry(String path, HoldRequest request) {
        boolean isHolder = false;
        for (Lock lock : held) {
            boolean isOwn = lock.acquirer.equals(Thread.currentThread()) && lock.claim.path.equals(path);
            if (isOwn && lock.claim.isPlainLock() && lock.isHeld()) {
                if (!canShare(lock.claim.request, request)) {
                    throw reentry(path);
                }
                isHolder = true;
            }
        }
        return isHolder && request.getKind() == HoldKind.HOLD_KIND_READ;
    }

    static GroveException reentry(String path) {
        return GroveException.of(
                Code.BADARGUMENTS,
                path,
                "this thread has acquired the lock already, and locks are not reentrant; pass the first Lock to the "
                        + "inner code. If another thread closes that Lock, acquire each lock on a new thread");
    }

    private static boolean canShare(HoldRequest one, HoldRequest other) {
        return (one.getKind() == HoldKind.HOLD_KIND_READ && other.getKind() == HoldKind.HOLD_KIND_READ)
                || Math.min(one.getPermits(), other.getPermits()) > 1;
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
