package grovekeeper;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.*;

/** Queues the calls of {@link AsyncZnodes}, and runs their blocking forms on virtual threads. */
final class AsyncCalls {
    private static final int UNORDERED_MAX = 32;
    /** Further callbacks wait and keep their slots, so blocked callbacks slow their submitters down. */
    private static final int CALLBACKS_MAX = 256;
    /** A call takes one slot, and another for each {@link #SLOT_BYTES} of its data. */
    static final int SLOTS = 10_000;

    private static final int SLOT_BYTES = 2_048;
    /** Is set on a thread that runs a call or its callbacks. Such a thread frees slots, so it must not wait for one. */
    private static final ThreadLocal<Boolean> IS_INTERNAL = ThreadLocal.withInitial(() -> false);

    /** The call that this thread is running. Application code sees it only in the function of an update. */
    private static final ThreadLocal<Call<?>> RUNNING = new ThreadLocal<>();

    private final Core core;
    private final ExecutorService ordered = limited("grove-async", 1);
    private final ExecutorService unordered = limited("grove-async", UNORDERED_MAX);
    private final ExecutorService callbacks = limited("grove-callback", CALLBACKS_MAX);
    private final Slots slots = new Slots();
    private final Set<Call<?>> runningWrites = ConcurrentHashMap.newKeySet();
    /** The {@code nanoTime} at which a call has last had an answer. */
    private volatile long answeredAt = System.nanoTime();

    interface Body<T> {
        T run(Znodes znodes) throws InterruptedException;
    }

    @SuppressWarnings("serial")
    private static final class Slots extends Semaphore {
        Slots() {
            super(SLOTS, true);
        }

        void overdraw(int count) {
            reducePermits(count);
        }
    }

    /** Refuses a wait that could never end, because the waiting thread is the one that runs the ordered calls. */
    private final class OrderedFuture<T> extends CompletableFuture<T> {
        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            return new OrderedFuture<>();
        }

        @Override
        public T join() {
            checkWait();
            return super.join();
        }

        @Override
        public T get() throws InterruptedException, ExecutionException {
            checkWait();
            return super.get();
        }

        private void checkWait() {
            Call<?> call = RUNNING.get();
            if (!isDone() && call != null && call.result instanceof OrderedFuture<?> own && own.owner() == owner()) {
                throw new IllegalStateException(
                        "the function of an update cannot wait for a later asynchronous call; use the blocking form there");
            }
        }

        private AsyncCalls owner() {
            return AsyncCalls.this;
        }
    }

    /** A call, from its submission. Whoever else completes {@code result} gives the call up. */
    final class Call<T> {
        /** Null for a read. It begins with the submission, so it depends on the locks that were held then. */
        LockGuard.Write write;

        private final CompletableFuture<T> result;
        private final CompletableFuture<Void> ended = new CompletableFuture<>();
        private final long submittedAt = System.nanoTime();
        private int slotsTaken;
        private volatile Thread thread;

        Call(boolean isOrdered) {
            result = isOrdered ? new OrderedFuture<>() : new CompletableFuture<>();
        }

        /** The retry timeout does not count the wait behind calls that the cluster answers. */
        Deadline deadline(Duration timeout) {
            long since = timeout == null && answeredAt - submittedAt > 0 ? answeredAt : submittedAt;
            Duration limit =
                    (timeout == null ? core.settings.retryTimeout() : timeout).minusNanos(System.nanoTime() - since);
            return new Deadline(limit, timeout == null, () -> result.isDone() || core.lifecycle.isClosed());
        }

        private void run(Znodes znodes, Body<T> body) {
            IS_INTERNAL.set(true);
            RUNNING.set(this);
            thread = Thread.currentThread();
            // In this order, a later call either waits for a write that was given up, or that write is never sent.
            if (write != null) {
                runningWrites.add(this);
            }
            try {
                Znodes view = znodes.within(this);
                view.deadline().slice(0);
                T value = body.run(view);
                answeredAt = System.nanoTime();
                end(() -> result.complete(value));
            } catch (Throwable e) {
                if (e instanceof GroveException known && known.failure.isDefinite()) {
                    answeredAt = System.nanoTime();
                }
                end(() -> result.completeExceptionally(e));
            }
        }

        private void leave() {
            if (write != null) {
                write.close();
            }
            runningWrites.remove(this);
            ended.complete(null);
        }

        private void end(Runnable completion) {
            RUNNING.remove();
            leave();
            Runnable complete = () -> {
                IS_INTERNAL.set(true);
                slots.release(slotsTaken);
                completion.run();
            };
            try {
                callbacks.execute(complete);
            } catch (RejectedExecutionException closed) {
                complete.run();
            }
        }
    }

    AsyncCalls(Core core) {
        this.core = core;
    }

    /** Starts tasks in order, and runs at most {@code limit} at a time. */
    private static ExecutorService limited(String name, int limit) {
        return Executors.newFixedThreadPool(limit, Thread.ofVirtual().name(name).factory());
    }

    /** {@code writtenPath} is null for a read. */
    <T> CompletableFuture<T> submit(Znodes znodes, boolean isOrdered, String writtenPath, long bytes, Body<T> body) {
        var call = new Call<T>(isOrdered);
        try {
            call.write = writtenPath == null ? null : core.guard.beginWrite(writtenPath);
            int needed = (int) Math.min(SLOTS, 1 + bytes / SLOT_BYTES);
            if (IS_INTERNAL.get()) {
                slots.overdraw(needed);
            } else {
                while (!slots.tryAcquire(
                        needed, core.lifecycle.deadline(Deadline.NEVER).slice(Deadline.TICK), NANOSECONDS)) {
                    // The queue is full.
                }
            }
            call.slotsTaken = needed;
            (isOrdered ? ordered : unordered).execute(() -> call.run(znodes, body));
        } catch (GroveException | InterruptedException | RejectedExecutionException e) {
            call.leave();
            slots.release(call.slotsTaken);
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            call.result.completeExceptionally(
                    e instanceof RejectedExecutionException ? GroveException.of(Failure.CLOSED) : e);
        }
        return call.result;
    }

    /** Waits until each running write that was given up has a result, or has been abandoned. */
    void awaitGivenUp(Deadline deadline) throws InterruptedException {
        if (runningWrites.isEmpty()) {
            return;
        }
        for (Call<?> call : runningWrites) {
            if (call.result.isDone() && !Thread.currentThread().equals(call.thread)) {
                deadline.await(call.ended);
            }
        }
    }

    /** Gives the queued calls time to end, before the client closes. */
    void flush() {
        if (!core.lifecycle.isClosed() && RUNNING.get() == null && slots.availablePermits() < SLOTS) {
            Lifecycle.despiteInterrupt(() -> {
                long end = System.nanoTime() + Lifecycle.CLOSE_WAIT.toNanos();
                while (slots.availablePermits() < SLOTS && end - System.nanoTime() > 0) {
                    Thread.sleep(5);
                }
            });
        }
    }

    /** The queued calls still run, and fail because the client is closed. */
    void close() {
        ordered.shutdown();
        unordered.shutdown();
        callbacks.shutdown();
    }
}
