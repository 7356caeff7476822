package grovekeeper;

import static grove.v1.RecipeServiceGrpc.getPutItemMethod;
import static grove.v1.RecipeServiceGrpc.getReleaseItemMethod;

import grove.v1.Coordination.CallOptions;
import grove.v1.Recipe.PutItemRequest;
import grove.v1.Recipe.ReleaseItemRequest;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CompletionStage;

/**
 * A priority queue with at-least-once delivery. Items are taken by priority, then oldest first. If a worker fails or crashes,
 * its item is delivered again, so handlers must be idempotent. Grove's other clients and kazoo's LockingQueue can share it.
 */
public final class WorkQueue {
    /** The priority of an item that is put without one. */
    public static final int DEFAULT_PRIORITY = 100;

    private final Znodes znodes;
    private final Core core;
    private final String path;
    private final ReleaseItemRequest backoff;

    /** Processes an item. If it throws, the item is delivered again after a backoff. */
    @FunctionalInterface
    public interface Handler<E extends Exception> {
        /** Runs on the thread that called {@code take}. */
        void handle(Item item) throws E, InterruptedException;
    }

    /** An item that a worker holds, like a {@link Lock}, until its handler ends. */
    public static final class Item {
        private final Lock lock;
        private final ItemClaim claim;
        private final List<Op> ops = new ArrayList<>();

        private Item(Lock lock) {
            this.lock = lock;
            claim = (ItemClaim) lock.claim;
        }

        /** Returns a copy of the item's data. */
        public byte[] data() {
            return claim.item.getData().toByteArray();
        }

        /** Returns the number of this attempt, from 1. It includes attempts whose worker crashed. */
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

        /** Returns a stage that completes with the cause if the worker loses the item. */
        public CompletionStage<GroveException> whenLost() {
            return lock.whenLost();
        }

        /** Adds operations to the write that removes the item, so that they take effect exactly once. */
        public void onCompletion(Op... operations) {
            synchronized (ops) {
                if (!lock.isHeld() && !lock.isLost()) {
                    throw new IllegalStateException("the handler has ended; call onCompletion before it returns");
                }
                ops.addAll(List.of(operations));
            }
        }
    }

    WorkQueue(Znodes znodes, String path) {
        this(znodes, path, ReleaseItemRequest.getDefaultInstance());
    }

    private WorkQueue(Znodes znodes, String path, ReleaseItemRequest backoff) {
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
        return new WorkQueue(znodes, path, delays.build());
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
     * Waits for an item, also through outages, calls {@code handler}, and removes the item after that has returned.
     *
     * @throws GroveException.LockLost if the worker lost the item before it was removed
     */
    public <E extends Exception> void take(Handler<E> handler) throws E, InterruptedException {
        tryTake(Deadline.NEVER, handler);
    }

    /** Like {@link #take}, but returns false if no item is available within {@code wait}, which may be zero. */
    public <E extends Exception> boolean tryTake(Duration wait, Handler<E> handler) throws E, InterruptedException {
        Objects.requireNonNull(handler, "handler");
        Optional<Lock> held =
                new Contender(core, path, deadline -> new ItemClaim(core, path, backoff, deadline)).acquire(wait);
        if (held.isEmpty()) {
            return false;
        }
        var item = new Item(held.get());
        try {
            item.claim.isStarted = true;
            handler.handle(item);
            // The completion deletes the claim's znode, which a renewal would report as a loss.
            synchronized (item.ops) {
                if (!item.lock.stopHolding()) {
                    throw item.lock.lossError();
                }
            }
            item.claim.complete(item.ops, znodes.deadline());
            return true;
        } finally {
            item.lock.stopHolding();
            item.claim.release();
        }
    }
}
