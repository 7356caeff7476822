package grovekeeper;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Lets a group of a fixed size start together and end together. Later callers form the next group, and a member that crashes
 * counts as having left. Grove's other clients can share it, but Curator's DistributedDoubleBarrier cannot.
 */
public final class DoubleBarrier {
    private final Core core;
    private final String path;
    private final int members;

    /** A place in a group, which is held like a {@link Lock}. */
    public static final class Member implements AutoCloseable {
        private final Lock lock;
        private final BarrierClaim claim;

        private Member(Lock lock) {
            this.lock = lock;
            claim = (BarrierClaim) lock.claim;
        }

        /** Returns true if the others still wait for this member. */
        public boolean isHeld() {
            return lock.isHeld();
        }

        /** Returns a stage that completes with the cause if the membership is lost. */
        public CompletionStage<GroveException> whenLost() {
            return lock.whenLost();
        }

        /**
         * Leaves, and waits for the rest of the group, also through outages. Later reads see what the members have written.
         *
         * @throws GroveException.LockLost if the membership was lost before, so that the others may not have waited
         */
        public void leave() throws InterruptedException {
            tryLeave(Deadline.NEVER);
        }

        /** Like {@link #leave}, but returns false if members remain after {@code wait}. The caller has left in either case. */
        public boolean tryLeave(Duration wait) throws InterruptedException {
            Core core = claim.core;
            Deadline busy = core.lifecycle.deadline(wait);
            Deadline deadline = Contender.withMargin(core, busy);
            lock.close();
            if (lock.isLost()) {
                throw lock.lossError();
            }
            deadline.await(claim.released);
            do {
                try {
                    long waitMs = Math.max(1, Math.min(1_000, NANOSECONDS.toMillis(busy.remaining())));
                    if (claim.awaitGroup((int) waitMs, deadline)) {
                        return true;
                    }
                } catch (GroveException e) {
                    Contender.outlast(core, claim.path, e, deadline);
                }
            } while (busy.remaining() > 0);
            return false;
        }

        /** Leaves without waiting for the others, unless the member has left already. Reports a loss like {@link Lock#close}. */
        @Override
        public void close() {
            lock.close();
        }
    }

    DoubleBarrier(Core core, String path, int members) {
        if (members < 1) {
            throw new IllegalArgumentException("members must be at least 1, not " + members);
        }
        this.core = core;
        this.path = Objects.requireNonNull(path, "path");
        this.members = members;
    }

    /** Waits until the group is complete, also through outages. */
    public Member enter() throws InterruptedException {
        return tryEnter(Deadline.NEVER).orElseThrow();
    }

    /** Like {@link #enter}, but gives up its place and returns nothing if members are still missing after {@code wait}. */
    public Optional<Member> tryEnter(Duration wait) throws InterruptedException {
        return new Contender(core, path, deadline -> new BarrierClaim(core, path, members, deadline))
                .acquire(wait)
                .map(Member::new);
    }
}
