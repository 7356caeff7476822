package grovekeeper;

import grove.v1.Recipe.HoldRequest;
import java.util.concurrent.*;

/** A candidate that campaigns until it is closed, also through outages and refusals. */
public final class Election implements AutoCloseable {
    /** The work of a leader. */
    public interface Task {
        /**
         * Runs for one term, on a thread of the library. The thread is interrupted if the leadership is lost or the election is
         * closed. After this method has ended, the candidate resigns and campaigns again. Whatever it throws is logged.
         */
        void lead(Lock leadership) throws Exception;
    }

    private final Contender contender;
    private final Task task;
    private final Background campaigner;
    private volatile Lock leadership;
    private volatile CompletableFuture<Void> termEnded = CompletableFuture.completedFuture(null);

    Election(Core core, String path, HoldRequest request, Task task) throws InterruptedException {
        this.task = task;
        contender = new Contender(core, path, request);
        contender.join(core.settings.retryTimeout());
        campaigner = new Background(core.lifecycle);
        core.lifecycle.elections.add(this);
        campaigner.start("candidacy for " + path, this::campaign, () -> {
            contender.leave();
            core.lifecycle.elections.remove(this);
        });
    }

    /** Returns true if this candidate is the leader now. */
    public boolean isLeader() {
        Lock current = leadership;
        return current != null && current.isHeld();
    }

    private void campaign() throws InterruptedException {
        Lock lock = contender.await(campaigner.forever(), campaigner.forever()).orElseThrow();
        var ended = new CompletableFuture<Void>();
        lock.work = ended;
        leadership = lock;
        // A FutureTask is interrupted only while it runs, so a late loss cannot disturb the next term.
        var term = new FutureTask<Void>(() -> lead(lock), null);
        lock.lost.thenRun(() -> {
            if (!ended.isDone()) {
                term.cancel(true);
            }
        });
        termEnded = ended;
        if (!campaigner.isStopped() && lock.isHeld()) {
            term.run();
        }
        ended.complete(null);
        boolean hasResigned = lock.release();
        Thread.interrupted();
        if (hasResigned) {
            campaigner.forever().sleep(Background.RETRY_INTERVAL);
        }
    }

    private void lead(Lock lock) {
        try {
            task.lead(lock);
        } catch (Throwable e) {
            boolean isOver = campaigner.isStopped() || !lock.isHeld();
            if (isOver && (e instanceof InterruptedException || e instanceof GroveException)) {
                Lifecycle.LOG.debug("The leader's task for {} has ended with its term", lock.claim.path, e);
            } else {
                Lifecycle.LOG.error("The leader's task for {} has failed", lock.claim.path, e);
            }
        }
    }

    void interrupt() {
        campaigner.interrupt();
    }

    /** A task that closes its election or its client declares that its work as the leader is done. */
    void endTermIfCaller() {
        if (campaigner.isCaller()) {
            campaigner.interrupt();
            termEnded.complete(null);
        }
    }

    boolean hasTask() {
        return !termEnded.isDone();
    }

    void awaitTask(Moment limit) {
        Lifecycle.awaitUninterruptibly(termEnded, limit);
    }

    /**
     * Interrupts the task, and resigns once it has ended. If that takes over 3 s, this method returns earlier. If the task
     * itself is the caller, the candidate resigns at once.
     */
    @Override
    public void close() {
        endTermIfCaller();
        campaigner.stop();
        if (campaigner.isCaller() && leadership != null) {
            leadership.release();
        }
    }
}
