package grovekeeper;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import grovekeeper.GroveException.Code;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** Provides a connection to a responsive replica. After that connection has closed, the next call starts a search. */
final class Failover {
    /** A search dials a further endpoint after this time without a response, so a frozen replica costs no more. */
    private static final long DIAL_INTERVAL_MS = 250;
    /** A search dials at least this often, because a single address may lead to several replicas. */
    private static final int DIALS_MIN = 3;

    /** Is called after a connection or a search has failed. */
    volatile Runnable onLoss = () -> {};

    private final Dialer dialer;
    private final long tick;
    private final AtomicReference<CompletableFuture<Connection>> current = new AtomicReference<>();
    /** The number of searches since a call has last succeeded. */
    private final AtomicInteger searches = new AtomicInteger();

    private volatile int nextEndpoint;
    private volatile boolean diagnosesMistakes;

    /** Only the first connection of a client diagnoses mistakes, because later an operator may be changing certificates. */
    Failover(Dialer dialer, long tick, boolean diagnosesMistakes) {
        this.dialer = dialer;
        this.tick = tick;
        this.diagnosesMistakes = diagnosesMistakes;
    }

    Connection connection(Deadline deadline) throws InterruptedException {
        deadline.slice(0);
        var search = current.get();
        if (search == null || (search.isDone() && hasFailed(search))) {
            var started = new CompletableFuture<Connection>();
            if (current.compareAndSet(search, started)) {
                started.completeAsync(this::search, dialer.lifecycle.workers);
            }
        }
        return deadline.await(current.get());
    }

    boolean isConnected() {
        var search = current.get();
        return search != null && search.isDone() && !hasFailed(search);
    }

    private static boolean hasFailed(CompletableFuture<Connection> search) {
        return search.isCompletedExceptionally() || search.join().closed.isDone();
    }

    void onSuccess() {
        searches.set(0);
    }

    void close() {
        Optional.ofNullable(current.get())
                .ifPresent(search -> search.thenAccept(each -> each.abandon("the client is closed")));
    }

    private Connection search() {
        try {
            // Back off only after every endpoint has had its turn.
            int excess = searches.incrementAndGet() - Math.max(2, dialer.endpoints.size());
            MILLISECONDS.sleep(excess <= 0 ? 0 : ThreadLocalRandom.current().nextLong(50, 100L * Math.min(excess, 5)));
            Connection found = dialEndpoints();
            nextEndpoint = found.endpoint + 1;
            diagnosesMistakes = false;
            found.closed.thenAccept(reason -> {
                Lifecycle.LOG.debug("Disconnected from {}", reason.detail());
                onLoss.run();
            });
            return found;
        } catch (GroveException e) {
            onLoss.run();
            throw e;
        } catch (InterruptedException closing) {
            throw new CompletionException(closing);
        }
    }

    /** Returns the first connection that responds. */
    private Connection dialEndpoints() throws InterruptedException {
        int count = dialer.endpoints.size();
        int total = Math.max(count, DIALS_MIN);
        List<CompletableFuture<Connection>> dials = new ArrayList<>();
        BlockingQueue<Integer> finished = new LinkedBlockingQueue<>();
        Map<String, Failure> failures = new LinkedHashMap<>();
        try {
            for (int failed = 0; failed < total; ) {
                int next = dials.size();
                if (next < total) {
                    dials.add(dialer.dial((nextEndpoint + next) % count, tick));
                    dials.get(next).whenComplete((connection, error) -> finished.add(next));
                }
                Integer done = finished.poll(DIAL_INTERVAL_MS, MILLISECONDS);
                try {
                    if (done != null) {
                        Connection found = dials.get(done).join();
                        dials.remove((int) done);
                        return found;
                    }
                } catch (CompletionException e) {
                    failures.put(
                            dialer.endpoints.get((nextEndpoint + done) % count),
                            ((GroveException) e.getCause()).failure);
                    failed++;
                }
            }
        } finally {
            for (var dial : dials) {
                dial.cancel(false);
                dial.thenAccept(unused -> unused.abandon("another endpoint has responded first"));
            }
        }
        throw GroveException.of(summarize(failures));
    }

    private Failure summarize(Map<String, Failure> failures) {
        var causes = new StringJoiner(". ");
        failures.forEach((endpoint, failure) -> causes.add(endpoint + ": " + failure.detail()));
        if (failures.values().stream().allMatch(failure -> failure.code() == Code.WRONGCLUSTER)) {
            return Failure.of(Code.WRONGCLUSTER, "", causes.toString());
        }
        String mistakes = diagnosesMistakes ? Mistakes.describe(failures, dialer.tls) : null;
        return mistakes == null
                ? Failure.of(Code.CONNECTIONLOSS, "", "no replica is reachable. " + causes)
                : new Failure(Code.CONNECTIONLOSS, "", mistakes, false, 0, 0, -1);
    }
}
