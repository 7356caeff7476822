package grovekeeper;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.SingleThreadIoEventLoop;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Owns the threads of a client, and ends them. */
final class Lifecycle {
    static final Logger LOG = LoggerFactory.getLogger(GroveClient.class);
    /** How long a close waits for the cluster. Anything that is not released by then expires with its session. */
    static final Duration CLOSE_WAIT = Duration.ofSeconds(3);

    /**
     * Runs network I/O and timers. It never blocks, and never runs application code. It belongs to no group, which would report
     * the loop's end on a thread that delays the JVM's exit by a second.
     */
    final EventLoop eventLoop =
            new SingleThreadIoEventLoop(null, new DefaultThreadFactory("grove-io", true), NioIoHandler.newFactory());

    /** Starts a thread whenever none is idle, so that a blocked callback cannot delay a renewal. */
    final ExecutorService workers = newPool("grove-worker", Integer.MAX_VALUE, new SynchronousQueue<>());
    /** Retries releases and registrations. An outage affects all of them at once, so the number of threads is limited. */
    final ExecutorService recovery = newPool("grove-recovery", 4, new LinkedBlockingQueue<>());
    /** Calls the state listener, in order. */
    final ExecutorService notifier = newPool("grove-listener", 1, new LinkedBlockingQueue<>());

    /** The elections whose threads are running. Their tasks must end before the client gives up their leadership. */
    final Set<Election> elections = ConcurrentHashMap.newKeySet();

    /** Completes once the first close has released what it can. */
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    private final Semaphore firstClose = new Semaphore(1);
    private volatile Thread closer;
    private volatile boolean isClosed;

    /** Work that can block. */
    interface Task {
        void run() throws InterruptedException;
    }

    /** A thread of one of this client's pools. */
    private final class PoolThread extends Thread {
        PoolThread(Runnable work, String name) {
            super(work, name);
            setDaemon(true);
            setUncaughtExceptionHandler((thread, error) -> LOG.error("A background task has failed", error));
        }

        Lifecycle owner() {
            return Lifecycle.this;
        }
    }

    private ExecutorService newPool(String name, int size, BlockingQueue<Runnable> queue) {
        var count = new AtomicInteger();
        ThreadFactory threads = work -> new PoolThread(work, name + "-" + count.incrementAndGet());
        // A pool with a queue starts only its core threads.
        int core = queue instanceof SynchronousQueue ? 0 : size;
        var pool =
                new ThreadPoolExecutor(core, size, 30, SECONDS, queue, threads, new ThreadPoolExecutor.DiscardPolicy());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Runs a callback of the application on a worker or, once those have ended, on the caller's thread. */
    void runCallback(Runnable callback) {
        (workers.isShutdown() ? (Executor) Runnable::run : workers).execute(callback);
    }

    boolean isClosed() {
        return isClosed;
    }

    Deadline deadline(Duration limit) {
        return new Deadline(limit, false, this::isClosed);
    }

    /** Runs a task that does not block, after a delay in nanoseconds. Does nothing once the client is closed. */
    Future<?> onEventLoop(long delay, Runnable task) {
        try {
            return eventLoop.schedule(() -> Background.callLogged("A timer", task), delay, NANOSECONDS);
        } catch (RejectedExecutionException closed) {
            return CompletableFuture.completedFuture(null);
        }
    }

    /** Runs a task that limits its own waits, even if the thread was interrupted before. Keeps the interrupt status. */
    static void despiteInterrupt(Task task) {
        boolean wasInterrupted = Thread.interrupted();
        try {
            task.run();
        } catch (InterruptedException e) {
            wasInterrupted = true;
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Waits for work that never fails, until {@code limit}. Keeps the interrupt status. */
    static void awaitUninterruptibly(CompletableFuture<?> work, Moment limit) {
        boolean wasInterrupted = false;
        while (!work.isDone() && !limit.hasPassed()) {
            try {
                work.get(limit.remaining().toNanos(), NANOSECONDS);
            } catch (InterruptedException e) {
                wasInterrupted = true;
            } catch (ExecutionException | TimeoutException ended) {
                break;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Gives the tasks of elections time to end, ends all waits, and calls {@code release}. A later caller waits for the first.
     * A task that closes the client has given up its leadership, so nobody waits for it.
     */
    void close(Runnable release) {
        elections.forEach(Election::endTermIfCaller);
        if (!firstClose.tryAcquire()) {
            // The first caller may be this thread, if it is in a callback. The limit exceeds the sum of that caller's
            // waits.
            if (!Thread.currentThread().equals(closer)) {
                awaitUninterruptibly(closed, Moment.now().plusMillis(3 * CLOSE_WAIT.toMillis()));
            }
            return;
        }
        closer = Thread.currentThread();
        try {
            Moment limit = Moment.now().plusMillis(CLOSE_WAIT.toMillis());
            elections.forEach(Election::interrupt);
            elections.forEach(election -> election.awaitTask(limit));
            isClosed = true;
            release.run();
        } finally {
            closed.complete(null);
        }
    }

    boolean hasLeaderTask() {
        return elections.stream().anyMatch(Election::hasTask);
    }

    /** Runs the cleanups in parallel, calls {@code disconnect}, and ends the threads. */
    void finishClose(List<Task> cleanups, Runnable disconnect) {
        var running = cleanups.stream()
                .map(cleanup -> CompletableFuture.runAsync(() -> despiteInterrupt(cleanup), workers)
                        .exceptionally(error -> {
                            LOG.warn("The cluster has not confirmed the close: {}", error.getMessage());
                            return null;
                        }))
                .toArray(CompletableFuture<?>[]::new);
        awaitUninterruptibly(CompletableFuture.allOf(running), Moment.now().plusMillis(CLOSE_WAIT.toMillis()));
        disconnect.run();
        closed.complete(null);
        // A callback that closes the client neither interrupts itself nor waits for itself.
        boolean isCallback = Thread.currentThread() instanceof PoolThread own && own.owner() == this;
        boolean wasInterrupted = Thread.currentThread().isInterrupted();
        workers.shutdownNow();
        recovery.shutdown();
        notifier.shutdown();
        if (isCallback && !wasInterrupted) {
            Thread.interrupted();
        }
        eventLoop.shutdownGracefully(0, 1, SECONDS).awaitUninterruptibly(1, SECONDS);
        despiteInterrupt(() -> {
            for (ExecutorService pool : List.of(workers, recovery, notifier)) {
                if (isCallback || !pool.awaitTermination(1, SECONDS)) {
                    LOG.debug("A callback is still running after the client was closed");
                    return;
                }
            }
        });
    }
}
