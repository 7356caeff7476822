package grovekeeper;

import static grove.v1.RecipeServiceGrpc.getPutItemMethod;
import static grove.v1.RecipeServiceGrpc.getReleaseItemMethod;

import grove.v1.Coordination.CallOptions;
import grove.v1.Recipe.PutItemRequest;
import grove.v1.Recipe.ReleaseItemRequest;
import grove.v1.Recipe.TakeItemRequest;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A priority queue with at-least-once delivery. Items are taken by priority, then oldest first. If a worker fails or crashes,
 * its item is delivered again, so handlers must be idempotent. Grove's other clients and kazoo's LockingQueue can share it.
 */
public final class WorkQueue {
    /** The priority of an item that is put without one. */
    public static final int DEFAULT_PRIORITY = 100;

    final Core core;
    private final Znodes znodes;
    private final String path;
    private final TakeItemRequest limits;
    private final ReleaseItemRequest backoff;

    /**
     * Processes an item. If it returns, the item is completed. If it throws, the attempt has failed, and the item is delivered
     * again after a backoff. {@link Item#handBack} ends the attempt without counting it.
     */
    @FunctionalInterface
    public interface Handler<E extends Exception> {
        /** Runs on the thread that called {@code take}, or on a virtual thread of {@code work}. */
        void handle(Item item) throws E, InterruptedException;
    }

    /**
     * An item that a worker holds until its handler ends. Unlike a {@link Lock}, it does not guard the client's writes, so pass
     * the writes that depend on it to {@link #onCompletion}.
     */
    public static final class Item {
        final Lock lock;
        final ItemClaim claim;
        private final List<Op> ops = new ArrayList<>();

        private Item(Lock lock) {
            this.lock = lock;
            claim = (ItemClaim) lock.claim;
        }

        /** Returns a copy of the item's data. */
        public byte[] data() {
            return claim.item.getData().toByteArray();
        }

        /** Returns the number of this attempt, from 1. It includes attempts whose worker crashed, but no hand-backs. */
        public int attempt() {
            return claim.item.getAttempt();
        }

        /** Returns the fencing token, which is greater for each later holder of the item. */
        public long token() {
            return lock.token();
        }

        /** Returns true if the worker holds the item now. */
        public boolean isHeld() {
            return lock.isHeld();
        }

        /** Returns a stage that completes with the cause if the worker loses the item, as at the processing timeout. */
        public CompletionStage<GroveException> whenLost() {
            return lock.whenLost();
        }

        /** Adds operations to the write that removes the item, so that they take effect exactly once. */
        public void onCompletion(Op... operations) {
            synchronized (ops) {
                if (!lock.isHeld() && !lock.isLost()) {
                    throw new IllegalStateException(
                            "the attempt has ended; call onCompletion before the handler returns");
                }
                ops.addAll(List.of(operations));
            }
        }

        /**
         * Returns the item to the queue at once, without counting the attempt. The end of the handler then neither completes
         * nor fails the item. Does nothing if the worker no longer holds the item.
         */
        public void handBack() {
            if (lock.stopHolding()) {
                claim.handBack();
                claim.release();
            }
        }
    }

    WorkQueue(Znodes znodes, String path) {
        this(znodes, path, TakeItemRequest.getDefaultInstance(), ReleaseItemRequest.getDefaultInstance());
    }

    private WorkQueue(Znodes znodes, String path, TakeItemRequest limits, ReleaseItemRequest backoff) {
        this.limits = limits;
        this.backoff = backoff;
        this.znodes = znodes;
        this.path = Objects.requireNonNull(path, "path");
        core = znodes.core;
    }

    /**
     * Returns a view with another backoff for the items whose handler throws. An item's first retry is immediate, the second
     * waits for {@code initial}, and the delay then doubles up to {@code max}. The defaults are 100 ms and one minute.
     */
    public WorkQueue withRetryDelay(Duration initial, Duration max) {
        if (initial.isNegative() || max.compareTo(initial) < 0 || max.compareTo(Deadline.NEVER) > 0) {
            throw new IllegalArgumentException(
                    "the retry delays must satisfy 0 <= initial <= max <= 100 years, but are " + initial + " and "
                            + max);
        }
        var delays = ReleaseItemRequest.newBuilder()
                .setRetryDelayMs(initial.toMillis())
                .setMaxRetryDelayMs(max.toMillis());
        return new WorkQueue(znodes, path, limits, delays.build());
    }

    /**
     * Returns a view whose items become dead letters after {@code attempts} failed attempts, including crashes and timeouts.
     * The default is 0, for unlimited retries. The cluster refuses a take with a negative number.
     */
    public WorkQueue withMaxAttempts(int attempts) {
        var changed = limits.toBuilder().setMaxAttempts(attempts);
        return new WorkQueue(znodes, path, changed.build(), backoff);
    }

    /**
     * Returns a view that limits each attempt to {@code timeout}. After that time, the worker loses the item, and the attempt
     * fails, even if the handler is still running. The default is zero, for no limit.
     */
    public WorkQueue withProcessingTimeout(Duration timeout) {
        if (timeout.isNegative() || timeout.compareTo(Duration.ofDays(24)) > 0) {
            throw new IllegalArgumentException("the processing timeout must be from 0 to 24 days, but is " + timeout);
        }
        int ms = (int) timeout.plusNanos(999_999).toMillis();
        var changed = limits.toBuilder().setProcessingTimeoutMs(ms);
        return new WorkQueue(znodes, path, changed.build(), backoff);
    }

    /** Adds an item. */
    public void put(byte[] data) throws InterruptedException {
        put(data, DEFAULT_PRIORITY, Duration.ZERO);
    }

    /** Adds an item that becomes available after {@code delay}. Priorities are from 0 to 999, and lower ones go first. */
    public void put(byte[] data, int priority, Duration delay) throws InterruptedException {
        var request = PutItemRequest.newBuilder()
                .setPath(core.chroot.absolute(path))
                .setId(UUID.randomUUID().toString())
                .setData(Node.bytesOf(data))
                .setPriority(priority)
                .setDelayMs(Math.max(0, delay.plusNanos(999_999).toMillis()))
                .build();
        // A release uses up the ID of an abandoned put.
        var release = ReleaseItemRequest.newBuilder().setPath(request.getPath()).setId(request.getId());
        Requests.Settlement settlement = deadline -> core.requests.observe(core.requests
                .calls
                .send(getReleaseItemMethod(), release.build(), deadline)
                .response());
        try (var write = core.guard.beginWrite(path)) {
            var options = CallOptions.newBuilder().setLockSessionId(write.lockSessionId);
            core.requests.write(getPutItemMethod(), request, path, options.build(), znodes.deadline(), settlement);
        }
    }

    /** Returns the number of items, including held and delayed ones. */
    public int size() throws InterruptedException {
        String prefix = path.equals("/") ? path : path + "/";
        return znodes.exists(prefix + "delayed").map(Stat::numChildren).orElse(0)
                + znodes.exists(prefix + "entries").map(Stat::numChildren).orElse(0);
    }

    /**
     * Waits for an item, also through outages, calls {@code handler}, and removes the item after that has returned. If the
     * handler throws because the thread was interrupted, or if the client is closed, the item is handed back.
     *
     * @throws GroveException.LockLost if the worker lost the item before it was removed. A loss does not interrupt the handler.
     */
    public <E extends Exception> void take(Handler<E> handler) throws E, InterruptedException {
        tryTake(Deadline.NEVER, handler);
    }

    /** Like {@link #take}, but returns false if no item is available within {@code wait}, which may be zero. */
    public <E extends Exception> boolean tryTake(Duration wait, Handler<E> handler) throws E, InterruptedException {
        Objects.requireNonNull(handler, "handler");
        Optional<Item> item = acquire(wait);
        if (item.isPresent()) {
            process(item.get(), handler, true);
        }
        return item.isPresent();
    }

    /** Calls {@link #work(int, Handler)} with a concurrency of 1. */
    public void work(Handler<?> handler) {
        work(1, handler);
    }

    /** Calls {@link #work(int, Duration, Consumer, Handler)} with a stop timeout of 10 s, and logs each error. */
    public void work(int concurrency, Handler<?> handler) {
        Consumer<Throwable> log = e -> Lifecycle.LOG.warn("Error in the worker for {}: {}", path, e.toString());
        work(concurrency, Duration.ofSeconds(10), log, handler);
    }

    /**
     * Processes items until the calling thread is interrupted or the client is closed, and then returns normally, keeping the
     * interrupt status. If an item is lost, its handler is interrupted, and the next item is taken without waiting for it.
     *
     * @param concurrency the maximum number of items that are held at a time. Each handler runs on a virtual thread.
     * @param stopTimeout how long running handlers may continue after the interrupt. They are then interrupted, and their
     *     items are handed back. Closing the client does that at once.
     * @param onError receives the errors of handlers, completions and takes, and the losses of items, from several threads.
     *     After a failed take, the next one waits for 1 s, doubling up to 30 s.
     * @throws GroveException with the code {@code BADARGUMENTS} if the path or an option of this view is invalid
     */
    public void work(int concurrency, Duration stopTimeout, Consumer<Throwable> onError, Handler<?> handler) {
        if (concurrency < 1 || stopTimeout.isNegative()) {
            throw new IllegalArgumentException("concurrency must be positive, and stopTimeout must not be negative");
        }
        new QueueWorker(this, stopTimeout, Objects.requireNonNull(onError), Objects.requireNonNull(handler))
                .run(concurrency);
    }

    Optional<Item> acquire(Duration wait) throws InterruptedException {
        return new Contender(core, path, deadline -> new ItemClaim(core, path, limits, backoff, deadline))
                .acquire(wait)
                .map(Item::new);
    }

    /** Runs the handler, and ends the attempt. Only on the caller's thread does an interrupt mean that the call was cancelled. */
    <E extends Exception> void process(Item item, Handler<E> handler, boolean isCallersThread)
            throws E, InterruptedException {
        var timer = core.lifecycle.onEventLoop(item.claim.overdueAt.remaining().toNanos(), item.lock::isHeld);
        try {
            handler.handle(item);
            // The completion deletes the claim's znode, which a renewal would report as a loss.
            boolean wasHeld;
            synchronized (item.ops) {
                wasHeld = item.lock.stopHolding();
            }
            if (wasHeld) {
                item.claim.complete(item.ops, znodes.deadline());
            }
        } catch (Throwable e) {
            if (isCallersThread && isInterruption(e)) {
                throw e;
            }
            item.claim.fail(Objects.requireNonNullElse(e.getMessage(), e.toString()));
            if (item.lock.isLost()) {
                throw (GroveException) item.lock.lossError().initCause(e);
            }
            throw e;
        } finally {
            timer.cancel(false);
            item.lock.stopHolding();
            item.claim.release();
        }
        if (item.lock.isLost()) {
            throw item.lock.lossError();
        }
    }

    private static boolean isInterruption(Throwable e) {
        return Thread.currentThread().isInterrupted()
                || e instanceof InterruptedException
                || e.getCause() instanceof InterruptedException;
    }
}
