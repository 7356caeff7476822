package grovekeeper.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import grovekeeper.Election;
import grovekeeper.GroveClient;
import grovekeeper.Lock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * The application's candidacy in an election, which publishes {@link LeadershipEvent}s. It begins after the other beans
 * have started, and ends before they stop. Declare a bean for each election besides that of {@code grove.election}.
 */
public final class Leadership implements SmartLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);

    /** Work that only the leader does. */
    public interface Job<E extends Exception> {
        /** Runs on the caller's thread, which is interrupted if the term is lost. */
        void run(Lock term) throws E, InterruptedException;
    }

    /** One period of leadership. Its monitor guards its state. */
    private static final class Term {
        final Lock lock;
        /** The threads of the running jobs. */
        final List<Thread> jobs = new ArrayList<>();

        final CountDownLatch resignation = new CountDownLatch(1);
        final CountDownLatch ended = new CountDownLatch(1);
        boolean hasInterrupted;

        Term(Lock lock) {
            this.lock = lock;
        }

        boolean isOpen() {
            return resignation.getCount() > 0 && lock.isHeld();
        }

        synchronized boolean enter() {
            return isOpen() && jobs.add(Thread.currentThread());
        }

        synchronized void leave() {
            jobs.remove(Thread.currentThread());
            if (hasInterrupted && !jobs.contains(Thread.currentThread())) {
                Thread.interrupted();
            }
            notifyAll();
        }

        /** A job that closes the context or exits the JVM waits for the shutdown, which must not wait for that job in turn. */
        synchronized void releaseStoppingJobs() {
            jobs.removeIf(job -> job.equals(Thread.currentThread())
                    || Arrays.stream(job.getStackTrace())
                            .anyMatch(frame -> frame.getClassName().equals("java.lang.Shutdown")));
            notifyAll();
        }

        synchronized void interruptJobs() {
            hasInterrupted = true;
            jobs.forEach(Thread::interrupt);
        }

        synchronized void drain() {
            resignation.countDown();
            while (!jobs.isEmpty()) {
                try {
                    wait();
                } catch (InterruptedException e) {
                    LOG.debug("The term ends after its running jobs");
                }
            }
            // The election's interrupt must not disturb the listeners.
            Thread.interrupted();
        }
    }

    private final GroveClient client;
    private final String path;
    private final byte[] name;
    private final ApplicationEventPublisher events;
    private volatile Election election;
    private volatile Term term;

    /** Creates a candidate for the election at {@code path}. Observers of the election see {@code name}. */
    public Leadership(GroveClient client, String path, String name, ApplicationEventPublisher events) {
        this.client = client;
        this.path = path;
        this.name = name.getBytes(UTF_8);
        this.events = events;
    }

    /** Returns the path of the election. */
    public String path() {
        return path;
    }

    /** Returns true if this instance is the leader now. */
    public boolean isLeader() {
        Term current = term;
        return current != null && current.isOpen();
    }

    /**
     * Runs {@code job} if this instance is the leader, and returns whether it did. The instance does not resign before the
     * job has ended, even at shutdown.
     *
     * @throws InterruptedException if the job was interrupted, for example because the term was lost
     */
    public <E extends Exception> boolean ifLeader(Job<E> job) throws E, InterruptedException {
        Term current = term;
        if (current == null || !current.enter()) {
            return false;
        }
        try {
            job.run(current.lock);
            return true;
        } finally {
            current.leave();
        }
    }

    /** Ends the current term after its jobs, and campaigns again. Does nothing on another instance than the leader. */
    public void resign() {
        Term current = term;
        if (current != null) {
            current.resignation.countDown();
        }
    }

    private void lead(Lock lock) throws InterruptedException {
        var current = new Term(lock);
        lock.whenLost().thenRun(current::interruptJobs);
        LOG.info("Leading {} with fencing token {}", path, lock.token());
        term = current;
        try {
            events.publishEvent(new LeadershipEvent.Granted(this, lock));
            current.resignation.await();
        } finally {
            try {
                current.drain();
                LOG.info("No longer leading {}", path);
                events.publishEvent(new LeadershipEvent.Revoked(this, lock));
            } finally {
                current.ended.countDown();
            }
        }
    }

    @Override
    public void start() {
        try {
            election = client.elect(path, name, this::lead);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while joining the election " + path, e);
        }
    }

    @Override
    public void stop() {
        beginStop().join();
    }

    @Override
    public void stop(Runnable callback) {
        beginStop().thenRun(callback);
    }

    private CompletableFuture<Void> beginStop() {
        Election stopping = election;
        election = null;
        if (term != null) {
            term.releaseStoppingJobs();
        }
        return Stopping.begin(() -> {
            if (stopping != null) {
                stopping.close();
            }
            if (term != null) {
                term.ended.await();
            }
        });
    }

    @Override
    public boolean isRunning() {
        return election != null;
    }
}
