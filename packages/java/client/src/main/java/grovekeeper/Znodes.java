package grovekeeper;

import static grove.v1.CoordinationServiceGrpc.*;

import com.google.protobuf.Message;
import grove.v1.Coordination.*;
import grovekeeper.GroveException.Code;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/**
 * The operations on znodes. Each blocks until it has a result, fails over if necessary, and reports an error as a {@link
 * GroveException}. A write takes effect once; if its thread is interrupted, its outcome is unknown. A read never returns
 * an older state than the client has seen.
 */
public sealed class Znodes permits GroveClient {
    /** Matches every version of a znode. */
    public static final int ANY_VERSION = -1;
    /** The {@code mzxid} with which {@link #compareAndPut} requires that the znode does not exist. */
    public static final long ABSENT = -1;

    private static final int PAGE_SIZE = 1_000;
    private static final CallOptions NO_OPTIONS = CallOptions.getDefaultInstance();

    /** The znodes of a subtree, parents first, and the cursor from which a recursive {@link Watch} continues. */
    public record Subtree(List<Node> nodes, String cursor) {}

    /** A znode's ACL, and its Stat with the version of that ACL. */
    public record NodeAcl(List<Acl> acl, Stat stat) {}

    final Core core;
    final CallOptions readOptions;
    /** Null for the retry timeout. */
    private final Duration timeout;

    /** Null unless this view runs one asynchronous call. */
    private final AsyncCalls.Call<?> call;

    Znodes(Core core, CallOptions readOptions, Duration timeout) {
        this(core, readOptions, timeout, null);
    }

    private Znodes(Core core, CallOptions readOptions, Duration timeout, AsyncCalls.Call<?> call) {
        this.call = call;
        this.core = core;
        this.readOptions = readOptions;
        this.timeout = timeout;
    }

    /** Returns a view whose calls end after {@code timeout}, instead of the retry timeout. */
    public Znodes withTimeout(Duration timeout) {
        return new Znodes(core, readOptions, Objects.requireNonNull(timeout, "timeout"));
    }

    /** Returns a view whose reads see every write that any client has completed before. */
    public Znodes linearizable() {
        return new Znodes(
                core,
                readOptions.toBuilder()
                        .setConsistency(Consistency.CONSISTENCY_LINEARIZABLE)
                        .build(),
                timeout);
    }

    /** Returns a view whose reads see at least the write with this zxid. */
    public Znodes atLeast(long zxid) {
        return new Znodes(core, readOptions.toBuilder().setMinZxid(zxid).build(), timeout);
    }

    /** Returns a view whose calls return futures. It keeps this view's time limit and consistency. */
    public AsyncZnodes async() {
        return new AsyncZnodes(this, true);
    }

    Znodes within(AsyncCalls.Call<?> call) {
        return new Znodes(core, readOptions, timeout, call);
    }

    /** Returns the counter at {@code path}, which is created with its parents on first use. */
    public Counter counter(String path) {
        return new Counter(this, Objects.requireNonNull(path, "path"));
    }

    /** Returns a znode, or throws {@link GroveException.NoNode}. */
    public Node get(String path) throws InterruptedException {
        var response = read(
                getGetDataMethod(),
                GetDataRequest.newBuilder().setPath(absolute(path)).build());
        return new Node(path, response.getData(), response.getStat());
    }

    /** Returns a znode's Stat, if the znode exists. */
    public Optional<Stat> exists(String path) throws InterruptedException {
        try {
            return Optional.of(Stat.of(read(
                            getExistsMethod(),
                            ExistsRequest.newBuilder().setPath(absolute(path)).build())
                    .getStat()));
        } catch (GroveException.NoNode e) {
            return Optional.empty();
        }
    }

    /** Returns the sorted names of a znode's children. */
    public List<String> children(String path) throws InterruptedException {
        var request = GetChildrenRequest.newBuilder().setPath(absolute(path)).setPageSize(PAGE_SIZE);
        List<String> names = new ArrayList<>();
        Deadline deadline = deadline();
        do {
            var page = read(getGetChildrenMethod(), request.build(), deadline);
            names.addAll(page.getChildrenList());
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());
        Collections.sort(names);
        return names;
    }

    /** Returns the readable znodes of a subtree, or none if its root is missing. A large subtree is not read atomically. */
    public Subtree subtree(String path) throws InterruptedException {
        List<Node> nodes = new ArrayList<>();
        String cursor = list(path, 0, (each, node) -> {
            if (!node.getUnreadable()) {
                nodes.add(new Node(each, node.getData(), node.getStat()));
            }
        });
        return new Subtree(nodes, cursor);
    }

    /** Passes on the znodes of {@code depth} levels, or of all for 0, including unreadable ones. Returns the cursor. */
    String list(String path, int depth, BiConsumer<String, SubtreeNode> consumer) throws InterruptedException {
        Deadline deadline = deadline();
        var request = GetSubtreeRequest.newBuilder().setPath(absolute(path)).setMaxDepth(depth);
        while (true) {
            var page = read(getGetSubtreeMethod(), request.build(), deadline);
            page.getNodesList().forEach(node -> consumer.accept(core.chroot.relative(node.getPath()), node));
            if (request.setPageToken(page.getNextPageToken()).getPageToken().isEmpty()) {
                return Watch.format(page.getCursor());
            }
        }
    }

    /** Returns the number of a znode's descendants. */
    public long countDescendants(String path) throws InterruptedException {
        return read(
                        getGetAllChildrenNumberMethod(),
                        GetAllChildrenNumberRequest.newBuilder()
                                .setPath(absolute(path))
                                .build())
                .getCount();
    }

    /** Makes the client's later reads see every write that any client has completed before. */
    public void sync() throws InterruptedException {
        read(getSyncMethod(), SyncRequest.newBuilder().setPath("/").build());
    }

    /** Creates a znode, and returns its path, including the number of a sequential znode. */
    public String create(String path, byte[] data, CreateOption... options) throws InterruptedException {
        CreateRequest request = CreateOption.request(absolute(path), data, options);
        return core.chroot.relative(
                write(getCreateMethod(), request, path, isEphemeral(request)).getPath());
    }

    /** Replaces the data of an existing znode. */
    public Stat set(String path, byte[] data) throws InterruptedException {
        return set(path, data, ANY_VERSION);
    }

    /** Replaces the data of a znode that has this version, or throws {@link GroveException.BadVersion}. */
    public Stat set(String path, byte[] data, int version) throws InterruptedException {
        var request = SetDataRequest.newBuilder()
                .setPath(absolute(path))
                .setData(Node.bytesOf(data))
                .setVersion(version);
        return Stat.of(write(getSetDataMethod(), request.build(), path, false).getStat());
    }

    /**
     * Replaces a znode's data, or creates a persistent znode. The options can be {@code PARENTS} and {@code acl}. With
     * {@code acl}, the write fails with INVALIDACL if the znode exists with another ACL.
     */
    public Stat put(String path, byte[] data, CreateOption... options) throws InterruptedException {
        return Stat.of(write(getPutMethod(), putRequest(path, data, options).build(), path, false)
                .getStat());
    }

    /** Like {@link #put}, but throws {@link GroveException.BadVersion} unless the znode has this mzxid or is {@link #ABSENT}. */
    public Stat compareAndPut(String path, long mzxid, byte[] data, CreateOption... options)
            throws InterruptedException {
        return Stat.of(write(
                        getPutMethod(),
                        putRequest(path, data, options).setExpectedMzxid(mzxid).build(),
                        path,
                        false)
                .getStat());
    }

    /**
     * Atomically replaces a znode's data. {@code change} gets null for a missing znode, must not return null, and runs again
     * after a conflict. The options are those of {@link #put}.
     */
    public Node update(String path, UnaryOperator<byte[]> change, CreateOption... options) throws InterruptedException {
        Deadline deadline = deadline();
        try (var write = beginWrite(path);
                var turn = core.updateTurns.of(path)) {
            turn.await(deadline);
            return compareUntilSet(path, change, options, write, deadline);
        }
    }

    private Node compareUntilSet(
            String path, UnaryOperator<byte[]> change, CreateOption[] options, LockGuard.Write write, Deadline deadline)
            throws InterruptedException {
        for (int conflicts = 0; ; conflicts++) {
            Node old;
            try {
                var response = read(
                        getGetDataMethod(),
                        GetDataRequest.newBuilder().setPath(absolute(path)).build(),
                        deadline);
                old = new Node(path, response.getData(), response.getStat());
            } catch (GroveException.NoNode e) {
                old = null;
            }
            var request = putRequest(path, change.apply(old == null ? null : old.data()), options)
                    .setExpectedMzxid(old == null ? ABSENT : old.stat().mzxid());
            try {
                var response = send(getPutMethod(), request.build(), path, NO_OPTIONS, write, deadline);
                return new Node(path, request.getData(), response.getStat());
            } catch (GroveException.BadVersion conflict) {
                // The next read sees the conflicting write, because the error has reported its zxid.
                // A random pause, whose limit quadruples up to a second, keeps the clients from conflicting again.
                long pause = TimeUnit.MILLISECONDS.toNanos(Math.min(1_000, 4L << Math.min(2 * conflicts, 8)));
                deadline.sleep(ThreadLocalRandom.current().nextLong(pause + 1));
            }
        }
    }

    /** Deletes a znode that has no children. */
    public void delete(String path) throws InterruptedException {
        delete(path, ANY_VERSION);
    }

    /** Deletes a znode that has this version and no children. */
    public void delete(String path, int version) throws InterruptedException {
        write(
                getDeleteMethod(),
                DeleteRequest.newBuilder()
                        .setPath(absolute(path))
                        .setVersion(version)
                        .build(),
                path,
                false);
    }

    /** Deletes a znode and its descendants, atomically. Fails with NOTEMPTY if they include a live lock node. */
    public void deleteSubtree(String path) throws InterruptedException {
        deleteSubtree(path, false);
    }

    /** With {@code breakLocks}, also deletes live lock nodes, which can leave their locks with two holders. */
    public void deleteSubtree(String path, boolean breakLocks) throws InterruptedException {
        write(
                getDeleteMethod(),
                DeleteRequest.newBuilder()
                        .setPath(absolute(path))
                        .setSubtree(true)
                        .setBreakLocks(breakLocks)
                        .build(),
                path,
                false);
    }

    /** Applies all operations or none. Returns one result per operation, with the fields that its {@link Op} names. */
    public List<Node> multi(Op... ops) throws InterruptedException {
        var request = MultiRequest.newBuilder();
        for (Op op : ops) {
            op.encoder.accept(request.addPartsBuilder(), absolute(op.path));
        }
        boolean needsSession = request.getPartsList().stream().anyMatch(part -> isEphemeral(part.getCreate()));
        List<Node> results = new ArrayList<>();
        try {
            String path = ops.length == 0 ? "/" : ops[0].path;
            for (var result :
                    write(getMultiMethod(), request.build(), path, needsSession).getResultsList()) {
                results.add(ops[results.size()].decode(result, core.chroot));
            }
        } catch (GroveException.NoNode e) {
            Lock lock = e.part().isPresent() ? ops[e.part().getAsInt()].lock : null;
            if (lock == null) {
                throw e;
            }
            lock.lose(Lock.NODE_GONE);
            throw GroveException.of(e.failure.withDetail("the lock is no longer held; acquire it again"));
        }
        return results;
    }

    /** Returns the paths of the client's ephemeral znodes that start with {@code prefix}, including its lock nodes. */
    public List<String> ephemerals(String prefix) throws InterruptedException {
        Deadline deadline = deadline();
        var request = GetEphemeralsRequest.newBuilder()
                .setPrefix(core.chroot.root() + prefix)
                .build();
        var response = core.session
                .call(deadline, session -> core.requests.read(getGetEphemeralsMethod(), request, session, deadline))
                .response();
        return response.getPathsList().stream()
                .map(core.chroot::relative)
                .sorted()
                .toList();
    }

    /** Returns a znode's ACL. */
    public NodeAcl getAcl(String path) throws InterruptedException {
        var response = read(
                getGetAclMethod(),
                GetAclRequest.newBuilder().setPath(absolute(path)).build());
        var acl = response.getAclList().stream()
                .map(entry -> new Acl(Acl.format(entry.getIdentity()), entry.getRights()));
        return new NodeAcl(acl.toList(), Stat.of(response.getStat()));
    }

    /** Replaces a znode's ACL, if that has the version {@code aversion}. */
    public Stat setAcl(String path, List<Acl> acl, int aversion) throws InterruptedException {
        var request = SetAclRequest.newBuilder().setPath(absolute(path)).setAversion(aversion);
        acl.forEach(entry -> request.addAcl(entry.encode()));
        return Stat.of(write(getSetAclMethod(), request.build(), path, false).getStat());
    }

    /** Returns the client's identities, such as {@code user:ann}. */
    public List<String> whoAmI() throws InterruptedException {
        return read(getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance()).getIdentitiesList().stream()
                .map(Acl::format)
                .toList();
    }

    /** Watches a znode and the list of its children. The znode need not exist. Every later change is reported. */
    public Watch watch(String path) throws InterruptedException {
        return watch(path, false, "");
    }

    /** Watches a znode or a subtree, after the cursor of an event or a {@link Subtree}. An empty cursor means now. */
    public Watch watch(String path, boolean recursive, String cursor) throws InterruptedException {
        return new Watch(this, path, recursive, cursor, deadline());
    }

    /** Loads a subtree, and keeps the copy up to date. */
    public Cache cache(String path) throws InterruptedException {
        return cache(path, (changed, node) -> {});
    }

    /** Like {@link #cache(String)}, and reports each change after the initial load. */
    public Cache cache(String path, Cache.Listener listener) throws InterruptedException {
        return new Cache(this, path, 0, listener);
    }

    private LockGuard.Write beginWrite(String path) {
        return call == null ? core.guard.beginWrite(path) : call.write;
    }

    Deadline deadline() {
        if (call != null) {
            return call.deadline(timeout);
        }
        return new Deadline(
                timeout == null ? core.settings.retryTimeout() : timeout, timeout == null, core.lifecycle::isClosed);
    }

    String absolute(String path) {
        return core.chroot.absolute(path);
    }

    private PutRequest.Builder putRequest(String path, byte[] data, CreateOption... options) {
        CreateRequest create = CreateOption.request(absolute(path), data, options);
        if (create.getSequential() || create.getKindValue() != 0) {
            throw new IllegalArgumentException(
                    "put accepts only the options PARENTS and acl; use create for the others");
        }
        return PutRequest.newBuilder()
                .setPath(create.getPath())
                .setData(create.getData())
                .setParents(create.getParents())
                .setForRecipe(create.getForRecipe())
                .addAllAcl(create.getAclList());
    }

    private static boolean isEphemeral(CreateRequest request) {
        return request.getKind() == NodeKind.NODE_KIND_EPHEMERAL;
    }

    private <Q extends Message, R extends Message> R read(MethodDescriptor<Q, R> method, Q request)
            throws InterruptedException {
        return read(method, request, deadline());
    }

    <Q extends Message, R extends Message> R read(MethodDescriptor<Q, R> method, Q request, Deadline deadline)
            throws InterruptedException {
        return core.requests.read(method, request, readOptions, deadline).response();
    }

    private <Q extends Message, R extends Message> R write(
            MethodDescriptor<Q, R> method, Q request, String path, boolean needsSession) throws InterruptedException {
        Deadline deadline = deadline();
        try (var write = beginWrite(path)) {
            return needsSession
                    ? core.session.call(deadline, session -> send(method, request, path, session, write, deadline))
                    : send(method, request, path, NO_OPTIONS, write, deadline);
        }
    }

    private <Q extends Message, R extends Message> R send(
            MethodDescriptor<Q, R> method,
            Q request,
            String path,
            CallOptions session,
            LockGuard.Write write,
            Deadline deadline)
            throws InterruptedException {
        try {
            var options = session.toBuilder().setLockSessionId(write.lockSessionId);
            return core.requests.write(method, request, path, options.build(), deadline);
        } catch (GroveException e) {
            if (e.code() == Code.LOCKEXPIRED) {
                core.session.onEnded(write.lockSessionId);
            }
            throw e;
        }
    }
}
