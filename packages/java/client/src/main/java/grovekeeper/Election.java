package grovekeeper;

import grove.v1.Recipe.HoldRequest;
import java.util.concurrent.*;

/** A candidate that campaigns until it is closed, also through outages and refusals. */
public final class Election implements AutoCloseable {
    /** The work of a leader. */
    public interface Task {
        /**
         * Runs for one term, on a thread of the library. The thread is interrupted if the leadership is lost or the election is
         * closed. After this method has ended, the candidate resigns and campaigns again.
         */
        void lead(Lock leadership) throws Exception;
    }

    private final Contender contender;
    private final Task task;
    private final Background campaigner;
    private volatile Lock leadership;

    Election(Core core, String path, HoldRequest request, Task task) throws InterruptedException {
        this.task = task;
        contender = new Contender(core, path, request);
        contender.join(core.settings.retryTimeout());
        campaigner = new Background(core.lifecycle);
        campaigner.start("candidacy for " + path, this::campaign, contender::leave);
    }

    /** Returns true if this candidate is the leader now. */
    public boolean isLeader() {
        Lock current = leadership;
        return current != null && current.isHeld();
    }

    private void campaign() throws InterruptedException {
        Lock lock = contender.await(campaigner.forever(), campaigner.forever()).orElseThrow();
        leadership = lock;
        // A FutureTask is interrupted only while it runs, so a late loss cannot disturb the next term.
        var term = new FutureTask<Void>(() -> {
            task.lead(lock);
            return null;
        });
        lock.whenLost().thenRun(() -> term.cancel(true));
        term.run();
        try {
            if (lock.release() && !campaigner.isStopped()) {
                term.get();
                campaigner.forever().sleep(Background.RETRY_INTERVAL);
            }
        } catch (ExecutionException e) {
            throw new CompletionException("the leader's task has thrown an exception", e.getCause());
        } finally {
            Thread.interrupted();
        }
    }

    /** Interrupts the task, and resigns once it has ended. Waits for up to 3 s for that. */
    @Override
    public void close() {
        campaigner.stop();
    }
}
