package grovekeeper;

import grovekeeper.GroveException.Code;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/** Blocks its waiters for as long as its znode exists. Grove's other clients and Curator's DistributedBarrier can share it. */
public final class Barrier {
    private final Znodes znodes;
    private final String path;

    Barrier(Znodes znodes, String path) {
        this.znodes = znodes;
        this.path = Objects.requireNonNull(path, "path");
    }

    /** Raises the barrier, unless it is raised already. The znode is persistent, and outlives this process. */
    public void create() throws InterruptedException {
        try {
            znodes.create(path, new byte[0], CreateOption.FOR_RECIPE);
        } catch (GroveException.NodeExists e) {
            // The barrier is raised.
        }
    }

    /** Removes the barrier, if it exists, which releases all waiters. */
    public void remove() throws InterruptedException {
        try {
            znodes.delete(path);
        } catch (GroveException.NoNode e) {
            // The barrier is removed.
        }
    }

    /** Waits until the barrier does not exist, also through outages. */
    public void await() throws InterruptedException {
        await(Deadline.NEVER);
    }

    /** Like {@link #await()}, but returns false if the barrier still exists after {@code wait}, which may be zero. */
    public boolean await(Duration wait) throws InterruptedException {
        Core core = znodes.core;
        Deadline busy = core.lifecycle.deadline(wait);
        Deadline deadline = Contender.withMargin(core, busy);
        for (boolean isWaiting = false; ; ) {
            long limit =
                    isWaiting ? Long.MAX_VALUE : core.settings.retryTimeout().toNanos();
            Znodes view = znodes.withTimeout(Duration.ofNanos(deadline.slice(limit)));
            try {
                // A lagging replica could miss the barrier, or report the removal of an earlier one.
                view.sync();
                try (Watch watch = view.watch(path)) {
                    if (view.exists(path).isEmpty()) {
                        return true;
                    }
                    isWaiting = true;
                    return awaitDeletion(watch, busy);
                }
            } catch (GroveException e) {
                if (!isWaiting) {
                    throw e;
                } else if (e.code() != Code.COMPACTED) {
                    Contender.outlast(core, path, e, deadline);
                }
            }
        }
    }

    private static boolean awaitDeletion(Watch watch, Deadline busy) throws InterruptedException {
        Optional<Watch.Event> event;
        do {
            event = watch.poll(Duration.ofNanos(Math.max(0, busy.remaining())));
        } while (event.isPresent() && event.get().type() != Watch.Type.DELETED);
        return event.isPresent();
    }
}
