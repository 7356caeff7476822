package grovekeeper;

import static grovekeeper.Lifecycle.LOG;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Repeats a task on its own thread until it is stopped. After a failure, it logs the cause and waits for a second. */
final class Background {
    static final long RETRY_INTERVAL = TimeUnit.SECONDS.toNanos(1);

    private final Lifecycle lifecycle;
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile Future<?> future;
    private volatile Thread thread;
    private volatile boolean isStopped;

    Background(Lifecycle lifecycle) {
        this.lifecycle = lifecycle;
    }

    boolean isStopped() {
        return isStopped || lifecycle.isClosed();
    }

    /** Returns a deadline that ends only with this object. */
    Deadline forever() {
        return new Deadline(Deadline.NEVER, false, this::isStopped);
    }

    /** Starts the thread. It runs {@code cleanup} before it ends. */
    void start(String name, Lifecycle.Task task, Runnable cleanup) {
        future = lifecycle.workers.submit(() -> {
            thread = Thread.currentThread();
            try {
                repeat(name, task);
            } finally {
                cleanup.run();
                ended.countDown();
            }
        });
    }

    private void repeat(String name, Lifecycle.Task task) {
        String reported = null;
        while (!isStopped()) {
            try {
                if (reported != null) {
                    TimeUnit.NANOSECONDS.sleep(RETRY_INTERVAL);
                }
                task.run();
                reported = null;
            } catch (InterruptedException e) {
                LOG.debug("The {} was interrupted", name);
            } catch (RuntimeException e) {
                if (!isStopped() && !e.toString().equals(reported)) {
                    LOG.warn("The {} has failed, and is retried every second", name, e);
                }
                reported = e.toString();
            }
        }
    }

    /** Interrupts the task, and waits for the cleanup. */
    void stop() {
        if (interrupt()) {
            Lifecycle.despiteInterrupt(() -> ended.await(Lifecycle.CLOSE_WAIT.toSeconds(), TimeUnit.SECONDS));
        }
    }

    /** Interrupts the task. Returns false if the caller must not wait for it, for example because it is the task. */
    boolean interrupt() {
        isStopped = true;
        boolean mayWait = future != null && !Thread.currentThread().equals(thread) && !lifecycle.isClosed();
        // A task that has not started yet sees the flag, and still runs the cleanup.
        if (mayWait && thread != null) {
            future.cancel(true);
        }
        return mayWait;
    }

    /** Calls a listener of the application, whose failure must not end the library's work. */
    static void callListener(Runnable listener) {
        try {
            listener.run();
        } catch (Throwable e) {
            LOG.error("A listener has failed", e);
        }
    }
}
