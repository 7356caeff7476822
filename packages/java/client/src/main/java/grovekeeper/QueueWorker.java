package grovekeeper;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.*;
import java.util.function.Consumer;

/**
 * Runs {@link WorkQueue#work}. Each slot is a virtual thread that takes one item at a time. The handler gets another thread,
 * so that the slot can abandon it. A stop interrupts the slots, which interrupt their handlers after {@code stopTimeout}.
 */
record QueueWorker(WorkQueue queue, Duration stopTimeout, Consumer<Throwable> onError, WorkQueue.Handler<?> handler) {
    private static final long PAUSE_MAX = TimeUnit.SECONDS.toNanos(30);

    void run(int concurrency) {
        // invokeAny interrupts the slots however it ends, and closing the executor waits for them.
        try (var slots = Executors.newVirtualThreadPerTaskExecutor()) {
            throw slots.<GroveException>invokeAny(Collections.nCopies(concurrency, () -> runSlot(slots)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            if (!queue.core.lifecycle.isClosed()) {
                throw new IllegalStateException(e.getCause());
            }
        }
    }

    /** Returns an error that ends the whole call. Throws after a stop, or once the client is closed. */
    private GroveException runSlot(ExecutorService slots) throws InterruptedException {
        // The executor's state reveals a stop whose interrupt the error callback has consumed.
        for (long pause = Background.RETRY_INTERVAL; !slots.isShutdown(); ) {
            try {
                WorkQueue.Item item = queue.acquire(Deadline.NEVER).orElseThrow();
                pause = Background.RETRY_INTERVAL;
                supervise(item);
            } catch (GroveException e) {
                if (e.code() == GroveException.Code.BADARGUMENTS) {
                    return e;
                }
                report(e);
                forever().sleep(slots.isShutdown() ? 0 : pause);
                pause = Math.min(2 * pause, PAUSE_MAX);
            }
        }
        throw new InterruptedException();
    }

    /** Runs the handler until it ends, its item is lost, or a stop times out, and reports the attempt's error. */
    private void supervise(WorkQueue.Item item) throws InterruptedException {
        if (Thread.currentThread().isInterrupted()) {
            item.handBack();
            return;
        }
        var error = new CompletableFuture<Throwable>();
        Thread thread = Thread.startVirtualThread(() -> {
            try {
                queue.process(item, handler, false);
                error.complete(null);
            } catch (Throwable e) {
                error.complete(e);
            }
        });
        item.lock.lost.thenAccept(error::complete).thenRun(thread::interrupt);
        try {
            report(forever().await(error));
        } catch (InterruptedException stopped) {
            report(forever().await(error.completeOnTimeout(null, NANOSECONDS.convert(stopTimeout), NANOSECONDS)));
            throw stopped;
        } finally {
            // These calls change nothing if the attempt has ended.
            item.claim.handBack();
            item.lock.lose("the worker was stopped");
            item.claim.release();
        }
    }

    private void report(Throwable error) {
        if (error != null && !queue.core.lifecycle.isClosed()) {
            Background.callListener(() -> onError.accept(error));
        }
    }

    /** Returns a deadline that ends only with the client. */
    private Deadline forever() {
        return queue.core.lifecycle.deadline(Deadline.NEVER);
    }
}
