package grovekeeper;

import static grovekeeper.Lifecycle.LOG;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Repeats a task on its own thread until it is stopped. After a failure, it logs the cause and waits for a second. */
final class Background {
    static final long RETRY_INTERVAL = TimeUnit.SECONDS.toNanos(1);

    private final Lifecycle lifecycle;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    /** The pool's thread while it runs the task. Guarded by this, so that an interrupt never reaches its next work. */
    private Thread thread;

    private volatile boolean isStarted;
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
        isStarted = true;
        lifecycle.workers.execute(() -> {
            setThread(Thread.currentThread());
            try {
                repeat(name, task);
            } finally {
                callLogged("The cleanup of the " + name, cleanup);
                setThread(null);
                ended.complete(null);
            }
        });
    }

    private synchronized void setThread(Thread current) {
        thread = current;
    }

    /** Returns true if the caller is the task, or a listener that the task has called. */
    synchronized boolean isCaller() {
        return Thread.currentThread().equals(thread);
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
            } catch (Throwable e) {
                boolean isClosing = isStopped() && e instanceof RuntimeException;
                if (!isClosing && !e.toString().equals(reported)) {
                    LOG.warn("The {} has failed, and is retried every second", name, e);
                }
                reported = e.toString();
            }
        }
    }

    /** Interrupts the task, and waits for the cleanup, unless the caller is the task. */
    void stop() {
        interrupt();
        if (isStarted && !isCaller() && !lifecycle.isClosed()) {
            Lifecycle.awaitUninterruptibly(ended, Moment.now().plusMillis(Lifecycle.CLOSE_WAIT.toMillis()));
        }
    }

    /** Interrupts the task once, unless the caller is the task. A task that has not started yet still runs the cleanup. */
    synchronized void interrupt() {
        boolean isFirst = !isStopped;
        isStopped = true;
        if (isFirst && thread != null && !isCaller()) {
            thread.interrupt();
        }
    }

    /** Calls a listener of the application, whose failure must not end the library's work. */
    static void callListener(Runnable listener) {
        callLogged("A listener", listener);
    }

    /** Logs anything that {@code work} throws, including an Error or a checked exception from another JVM language. */
    static void callLogged(String name, Runnable work) {
        try {
            work.run();
        } catch (Throwable e) {
            LOG.error("{} has failed", name, e);
        }
    }
}
