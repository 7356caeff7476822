package grovekeeper;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs the application's callbacks on a few threads. It adds a thread only if all are blocked, so a burst adds none. */
final class CallbackPool {
    private static final int THREADS = 4;
    private static final int THREADS_MAX = 256;
    private static final long CHECK_INTERVAL = MILLISECONDS.toNanos(50);

    private final Lifecycle lifecycle;
    private final ThreadPoolExecutor pool = fixed("grove-callback", THREADS);
    private final AtomicBoolean isChecking = new AtomicBoolean();

    CallbackPool(Lifecycle lifecycle) {
        this.lifecycle = lifecycle;
        pool.setMaximumPoolSize(THREADS_MAX);
    }

    /** Returns a pool of daemon threads that end if they are idle. */
    static ThreadPoolExecutor fixed(String name, int size) {
        var pool = new ThreadPoolExecutor(size, size, 30, SECONDS, new LinkedBlockingQueue<>(), task -> {
            var thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        });
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Returns false if the pool is closed. */
    boolean offer(Runnable callback) {
        try {
            pool.execute(callback);
        } catch (RejectedExecutionException closed) {
            return false;
        }
        checkLater();
        return true;
    }

    private void checkLater() {
        if (pool.getQueue().isEmpty() || isChecking.getAndSet(true)) {
            return;
        }
        long completed = pool.getCompletedTaskCount();
        lifecycle.onEventLoop(CHECK_INTERVAL, () -> {
            boolean isStuck = !pool.getQueue().isEmpty() && pool.getCompletedTaskCount() == completed;
            pool.setCorePoolSize(isStuck ? Math.min(THREADS_MAX, Math.max(THREADS, pool.getPoolSize() + 1)) : THREADS);
            isChecking.set(false);
            checkLater();
        });
    }

    /** The queued callbacks still run. */
    void close() {
        pool.shutdown();
    }
}
