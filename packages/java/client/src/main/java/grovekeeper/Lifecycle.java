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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Owns the threads of a client, and ends them. */
final class Lifecycle {
    static final Logger LOG = LoggerFactory.getLogger(GroveClient.class);
    /** How long a close waits for the cluster. Anything that is not released by then expires with its session. */
    static final Duration CLOSE_WAIT = Duration.ofSeconds(3);

    /** Runs network I/O and timers. It never blocks, and never runs application code. */
    /** Belongs to no group. A group would report the loop's end on a thread that delays the JVM's exit by a second. */
    final EventLoop eventLoop =
            new SingleThreadIoEventLoop(null, new DefaultThreadFactory("grove-io", true), NioIoHandler.newFactory());

    /** Starts a thread whenever none is idle, so that a blocked callback cannot delay a renewal. */
    final ExecutorService workers = newPool("grove-worker", Integer.MAX_VALUE, new SynchronousQueue<>());
    /** Calls the state listener, in order. */
    final ExecutorService notifier = newPool("grove-listener", 1, new LinkedBlockingQueue<>());

    /** The elections whose threads are running. Their tasks must end before the client gives up their leadership. */
    final Set<Election> elections = ConcurrentHashMap.newKeySet();

    private final Semaphore firstClose = new Semaphore(1);
    private volatile boolean isClosed;

    /** Work that can block. */
    interface Task {
        void run() throws InterruptedException;
    }

    private static ExecutorService newPool(String name, int size, BlockingQueue<Runnable> queue) {
        var threads = new DefaultThreadFactory(name, true);
        return new ThreadPoolExecutor(0, size, 30, SECONDS, queue, threads, new ThreadPoolExecutor.DiscardPolicy());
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
            return eventLoop.schedule(task, delay, NANOSECONDS);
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

    /** Gives the tasks of elections time to end, and then ends all waits. Returns false if it was called before. */
    boolean beginClose() {
        if (!firstClose.tryAcquire()) {
            return false;
        }
        Moment limit = Moment.now().plusMillis(CLOSE_WAIT.toMillis());
        for (var election : elections.stream().filter(Election::interrupt).toList()) {
            despiteInterrupt(() -> election.awaitTask(limit.remaining()));
        }
        isClosed = true;
        return true;
    }

    boolean hasLeaderTask() {
        return elections.stream().anyMatch(Election::hasTask);
    }

    /** Runs the cleanups in parallel, calls {@code disconnect}, and ends the threads. */
    void finishClose(List<Task> cleanups, Runnable disconnect) {
        var tasks = cleanups.stream()
                .map(cleanup -> Executors.callable(() -> despiteInterrupt(cleanup)))
                .toList();
        despiteInterrupt(() -> workers.invokeAll(tasks, CLOSE_WAIT.toSeconds(), SECONDS));
        disconnect.run();
        workers.shutdownNow();
        notifier.shutdown();
        eventLoop.shutdownGracefully(0, 1, SECONDS).awaitUninterruptibly(1, SECONDS);
        despiteInterrupt(() -> {
            if (!workers.awaitTermination(1, SECONDS) || !notifier.awaitTermination(1, SECONDS)) {
                LOG.debug("A callback is still running after the client was closed");
            }
        });
    }
}
