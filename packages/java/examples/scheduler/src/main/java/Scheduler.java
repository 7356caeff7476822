import static grovekeeper.Znodes.ANY_VERSION;
import static java.nio.charset.StandardCharsets.UTF_8;

import grovekeeper.*;
import java.util.List;

/** A job scheduler. Every process is a worker, and the leader also assigns the jobs. See docs/guides/examples.md. */
@SuppressWarnings("DefaultPackage")
public record Scheduler(GroveClient grove, String name) {
    private static final String ELECTION = "/scheduler/leader";
    private static final String WORKERS = "/scheduler/workers";
    private static final String DRAINED = "/scheduler/config/drained";
    private static final String JOBS = "/scheduler/jobs";
    private static final String ASSIGNED = "/scheduler/assigned";
    /** The loops poll only in-memory caches, so an idle process sends no reads to the cluster. */
    private static final long TICK_MS = 200;

    public static void main(String[] args) throws InterruptedException {
        if (args.length != 1) {
            System.err.println("usage: scheduler NAME");
            System.exit(2);
        }
        String name = args[0];
        var grove = GroveClient.connect(); // reads GROVE_ENDPOINTS
        // Closing the client removes the registration and passes the leadership on at once.
        Runtime.getRuntime().addShutdownHook(new Thread(grove::close));
        grove.put(ASSIGNED + "/" + name, new byte[0], CreateOption.PARENTS);
        grove.register(WORKERS, name.getBytes(UTF_8));
        System.out.println("registered as worker " + name);

        var scheduler = new Scheduler(grove, name);
        // After a loss of the leadership, the election interrupts schedule() and campaigns again.
        grove.elect(ELECTION, name.getBytes(UTF_8), scheduler::schedule);
        try {
            scheduler.work();
        } catch (GroveException error) {
            if (error.code() != GroveException.Code.CLOSED) { // the shutdown hook has closed the client
                throw error;
            }
        }
    }

    /** Assigns the waiting jobs to the workers in turn, until it is interrupted. */
    private void schedule(Lock leadership) throws InterruptedException {
        System.out.println("leading with fencing token " + leadership.token());
        try (var workers = grove.discover(WORKERS);
                var state = grove.cache("/scheduler")) {
            for (int turn = 0; ; Thread.sleep(TICK_MS)) {
                for (Node job : state.children(JOBS)) {
                    String drained = state.get(DRAINED).map(Node::text).orElse("");
                    var available = workers.instances().stream()
                            .filter(worker -> !List.of(drained.split(",")).contains(worker.text()))
                            .toList();
                    if (!available.isEmpty()) {
                        assign(leadership, job, available.get(turn++ % available.size()));
                    }
                }
            }
        } finally {
            System.out.println("stopped leading");
        }
    }

    /** Moves a job in one transaction. The cluster evaluates the checks, so stale caches do no harm. */
    private void assign(Lock leadership, Node job, Node worker) throws InterruptedException {
        try {
            grove.multi(
                    Op.check(leadership), // the fence: fails if this process is no longer the leader
                    Op.check(worker.path(), ANY_VERSION), // fails if the worker is no longer registered
                    Op.delete(job.path(), ANY_VERSION), // fails if the job is already assigned
                    Op.create(ASSIGNED + "/" + worker.text() + "/" + id(job), job.data()));
            System.out.println("assigned " + id(job) + " to " + worker.text());
        } catch (GroveException error) {
            System.err.println("assigning " + id(job) + " failed: " + error.getMessage());
        }
    }

    /** Runs this worker's jobs. A job is deleted after it has run, so it must be idempotent in case of a crash. */
    private void work() throws InterruptedException {
        try (var jobs = grove.cache(ASSIGNED + "/" + name)) {
            for (; ; Thread.sleep(TICK_MS)) {
                for (Node job : jobs.children(ASSIGNED + "/" + name)) {
                    try {
                        if (grove.exists(job.path()).isPresent()) { // the cache can lag behind the deletion below
                            System.out.println("running " + id(job) + ": " + job.text()); // the real work goes here
                            grove.delete(job.path());
                        }
                    } catch (GroveException error) {
                        System.err.println("finishing " + id(job) + " failed: " + error.getMessage());
                    }
                }
            }
        }
    }

    private static String id(Node job) {
        return job.path().substring(job.path().lastIndexOf('/') + 1);
    }
}
