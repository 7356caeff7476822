package grovekeeper;

import com.google.protobuf.ByteString;
import grove.v1.Coordination.CallOptions;
import grove.v1.Coordination.GetServerInfoRequest;
import grove.v1.CoordinationServiceGrpc;
import grove.v1.Recipe.HoldKind;
import grove.v1.Recipe.HoldRequest;
import grovekeeper.GroveException.Code;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A client of a Grove cluster. It is thread-safe, so one client can serve a whole process.
 *
 * <pre>{@code
 * try (var grove = GroveClient.connect("127.0.0.1:7411,127.0.0.1:7412,127.0.0.1:7413");
 *         var lock = grove.lock("/locks/report")) {
 *     grove.multi(Op.check(lock), Op.set("/report", data, Znodes.ANY_VERSION));
 * }
 * }</pre>
 */
public final class GroveClient extends Znodes implements AutoCloseable {
    /** A cluster at a lower level may ignore a field, such as the condition of a write. */
    private static final int FEATURE_LEVEL_MIN = 9;

    private GroveClient(Core core) {
        super(core, CallOptions.getDefaultInstance(), null);
    }

    /** Returns a builder for a client with further settings. */
    public static GroveBuilder builder() {
        return new GroveBuilder(System.getenv());
    }

    /** Connects with default settings. Without endpoints, the {@code GROVE_*} variables describe the cluster. */
    public static GroveClient connect(String... endpoints) throws InterruptedException {
        return (endpoints.length == 0 ? builder() : builder().endpoints(endpoints)).connect();
    }

    static GroveClient open(
            Settings settings, Duration timeout, Consumer<SessionState> listener, ClientObserver observer)
            throws InterruptedException {
        var core = new Core(settings, listener, observer);
        var client = new GroveClient(core);
        Deadline deadline = core.lifecycle.deadline(timeout);
        try {
            client.withTimeout(timeout).whoAmI();
            requireFeatureLevel(core, deadline);
            if (listener != null) {
                core.session.options(deadline);
            }
            return client;
        } catch (InterruptedException | RuntimeException e) {
            client.close();
            throw e;
        }
    }

    /** A replica that is starting reports too low a level. Opening a session is a write, which follows the level in the log. */
    private static void requireFeatureLevel(Core core, Deadline deadline) throws InterruptedException {
        if (core.dialer.featureLevel.get() >= FEATURE_LEVEL_MIN || readLevel(core, deadline) >= FEATURE_LEVEL_MIN) {
            return;
        }
        core.session.options(deadline);
        int level = readLevel(core, deadline);
        if (level < FEATURE_LEVEL_MIN) {
            String detail =
                    "the cluster is at feature level " + Math.max(1, level) + ", but this client requires level "
                            + FEATURE_LEVEL_MIN + "; upgrade the replicas, and run `grove member raise`";
            throw GroveException.of(Code.UNIMPLEMENTED, "", detail);
        }
    }

    private static int readLevel(Core core, Deadline deadline) throws InterruptedException {
        var method = CoordinationServiceGrpc.getGetServerInfoMethod();
        var sent = core.requests.calls.send(method, GetServerInfoRequest.getDefaultInstance(), deadline);
        core.dialer.verify(sent.response());
        return core.dialer.featureLevel.get();
    }

    /** Returns the ID of the cluster. */
    public Optional<String> clusterId() {
        return Optional.of(core.dialer.clusterId.get()).filter(id -> !id.isEmpty());
    }

    /** Returns the state of the connection. Unless a listener keeps it current, this asks the cluster, and waits for up to 3 s. */
    public ConnectionState connectionState() {
        return core.monitor.state();
    }

    /**
     * Reports the current state of the connection and each change, in order, on a thread of the library. While it has a
     * listener, the client checks the cluster once per second. Returns an action that removes the listener.
     */
    public Runnable onConnectionState(Consumer<ConnectionState> listener) {
        return core.monitor.listen(Objects.requireNonNull(listener, "listener"));
    }

    /**
     * Waits for an exclusive lock. A queued caller keeps waiting through outages, and leaves the queue if it is interrupted.
     * Fails with {@code BADARGUMENTS} if it would wait for a lock that the calling thread has acquired.
     */
    public Lock lock(String path) throws InterruptedException {
        return lock(path, LockKind.EXCLUSIVE);
    }

    /** Like {@link #lock(String)}, for a read lock, a write lock or a permit of a semaphore. */
    public Lock lock(String path, LockKind kind) throws InterruptedException {
        return tryLock(path, kind, Deadline.NEVER).orElseThrow();
    }

    /** Returns an exclusive lock, or nothing if others still hold it after {@code wait}, which may be zero. */
    public Optional<Lock> tryLock(String path, Duration wait) throws InterruptedException {
        return tryLock(path, LockKind.EXCLUSIVE, wait);
    }

    /** Like {@link #tryLock(String, Duration)}, for any kind. In an outage, it throws at most 3 s after {@code wait}. */
    public Optional<Lock> tryLock(String path, LockKind kind, Duration wait) throws InterruptedException {
        var name = ByteString.copyFromUtf8(core.settings.clientName());
        return acquire(path, kind.request.toBuilder().setData(name).build(), wait);
    }

    private Optional<Lock> acquire(String path, HoldRequest request, Duration wait) throws InterruptedException {
        if (wait.isPositive() && core.guard.checkReentry(path, request)) {
            // A second read lock would wait only for a writer, which waits for the first.
            return Optional.of(acquire(path, request, Duration.ZERO).orElseThrow(() -> LockGuard.reentry(path)));
        }
        return new Contender(core, path, request).acquire(wait);
    }

    /** Waits until the caller is the leader, for one term. {@code data} describes the caller. Close the result to resign. */
    public Lock campaign(String path, byte[] data) throws InterruptedException {
        return campaign(path, LockKind.EXCLUSIVE, data);
    }

    /** Like {@link #campaign(String, byte[])}, for {@code LockKind.EXCLUSIVE.withKazooNaming()}. */
    public Lock campaign(String path, LockKind kind, byte[] data) throws InterruptedException {
        return acquire(path, candidacy(kind, data), Deadline.NEVER).orElseThrow();
    }

    /** Joins an election, and returns. Runs {@code task} whenever this candidate becomes the leader. */
    public Election elect(String path, byte[] data, Election.Task task) throws InterruptedException {
        return elect(path, LockKind.EXCLUSIVE, data, task);
    }

    /** Like {@link #elect(String, byte[], Election.Task)}, for {@code LockKind.EXCLUSIVE.withKazooNaming()}. */
    public Election elect(String path, LockKind kind, byte[] data, Election.Task task) throws InterruptedException {
        return new Election(core, path, candidacy(kind, data), Objects.requireNonNull(task, "task"));
    }

    /** Returns the current leader of an election. */
    public Optional<Leader> leader(String path) throws InterruptedException {
        try (var observer = new LeaderObserver(this, path)) {
            return observer.leader();
        }
    }

    /** Follows an election. {@code listener} receives the current leader and each change, on a thread of the library. */
    public LeaderObserver observeLeader(String path, Consumer<Optional<Leader>> listener) throws InterruptedException {
        Objects.requireNonNull(listener, "listener");
        return new LeaderObserver(this, path).follow(path, listener);
    }

    /** Adds an instance with {@code data}, such as its address, to the service at {@code path}. */
    public Registration register(String path, byte[] data) throws InterruptedException {
        return new Registration(this, path, data);
    }

    /** Lists the instances of the service at {@code path}, and keeps the list up to date. */
    public Discovery discover(String path) throws InterruptedException {
        return new Discovery(this, path, null);
    }

    /**
     * Like {@link #discover(String)}. {@code listener} receives the current instances before this method returns, and the new
     * list after each change, on the discovery's own thread.
     */
    public Discovery discover(String path, Consumer<List<Node>> listener) throws InterruptedException {
        return new Discovery(this, path, Objects.requireNonNull(listener, "listener"));
    }

    /** Returns the barrier at {@code path}. */
    public Barrier barrier(String path) {
        return new Barrier(this, path);
    }

    /** Returns the double barrier at {@code path}. All callers that wait together must pass the same {@code members}. */
    public DoubleBarrier doubleBarrier(String path, int members) {
        return new DoubleBarrier(core, path, members);
    }

    /** Returns the queue at {@code path}, which is created on first use. */
    public WorkQueue queue(String path) {
        return new WorkQueue(this, path);
    }

    /** The field {@code election} gives the lock node a name for which Curator's LeaderLatch waits. */
    private static HoldRequest candidacy(LockKind kind, byte[] data) {
        if (kind.request.getKind() != HoldKind.HOLD_KIND_EXCLUSIVE) {
            throw new IllegalArgumentException("an election has one leader; use LockKind.EXCLUSIVE");
        }
        return kind.request.toBuilder()
                .setElection(true)
                .setData(Node.bytesOf(data))
                .build();
    }

    /**
     * Interrupts the tasks of elections, and waits for up to 3 s until they have ended. Then ends all calls, watches and
     * threads, hands back the client's queue items, and releases its locks, registrations and ephemeral znodes. If a task other
     * than the caller is still running, this method returns, and the release follows after that task has ended. A write that
     * another thread is still waiting for fails in that thread, with {@code CLOSED} or {@code OUTCOMEUNKNOWN}. Any thread or
     * callback may call this method, and a repeated call waits for the first.
     */
    @Override
    public void close() {
        core.asyncCalls.flush();
        core.close();
    }
}
