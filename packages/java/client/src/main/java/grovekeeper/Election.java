package grovekeeper;

import grove.v1.Recipe.HoldRequest;
import java.time.Duration;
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
    private volatile CountDownLatch termEnded = new CountDownLatch(0);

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
        var work = new CompletableFuture<Void>();
        lock.work = work;
        leadership = lock;
        // A FutureTask is interrupted only while it runs, so a late loss cannot disturb the next term.
        var term = new FutureTask<Void>(() -> {
            task.lead(lock);
            return null;
        });
        lock.whenLost().thenRun(() -> term.cancel(true));
        termEnded = new CountDownLatch(1);
        if (!campaigner.isStopped() && lock.isHeld()) {
            term.run();
        }
        termEnded.countDown();
        work.complete(null);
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

    /** Interrupts the task. Returns false if the caller must not wait for it, for example because it is the task. */
    boolean interrupt() {
        return campaigner.interrupt();
    }

    boolean hasTask() {
        return termEnded.getCount() > 0;
    }

    void awaitTask(Duration limit) throws InterruptedException {
        termEnded.await(limit.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Interrupts the task, and resigns once it has ended. If that takes over 3 s, this method returns earlier. */
    @Override
    public void close() {
        campaigner.stop();
    }
}
