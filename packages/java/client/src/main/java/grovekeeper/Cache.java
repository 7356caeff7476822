package grovekeeper;

import com.google.protobuf.ByteString;
import grove.v1.Coordination.*;
import grove.v1.CoordinationServiceGrpc;
import java.util.*;
import java.util.function.BooleanSupplier;

/**
 * A local copy of the readable znodes of a subtree. It follows all changes after a short delay, for which {@link #sync} waits, and never
 * shows a part of a multi. During an outage or a refusal, it keeps its state, and {@link #error} returns the refusal. A child's creation
 * or deletion does not update the parent's Stat. A cached znode that becomes unreadable keeps its last state, and {@link #error} returns
 * {@code NOAUTH} until the znode is readable again or deleted.
 *
 * <p>While its client holds a lock, a leadership or a queue item, the cache shows everything that was written before the grant. The first
 * read after a grant may therefore wait for the cluster, and throws {@code TIMEOUT} after the retry timeout.
 */
public final class Cache implements AutoCloseable {
    /** Receives the changes in order, on a thread of the library. A slow call delays later changes. What it throws is logged. */
    public interface Listener {
        /** Reports a znode's new state, which is empty if it was deleted. */
        void onChange(String path, Optional<Node> node);

        /** Reports that the cache has stopped following some or all znodes, for example because they are unreadable. It keeps retrying. */
        default void onError(GroveException error) {}
    }

    private record Change(String path, Optional<Node> node) {}

    /** Limits a replica's share of time for listing a subtree that has unreadable znodes. */
    private static final int PAUSE_PER_LISTING_TIME = 20;

    private final Core core;
    private final Subscription<WatchRequest, WatchResponse> stream;
    private final Znodes znodes;
    private final String root;
    private final int depth;
    /** The state at the last consistent response. Guarded by itself. */
    private final NavigableMap<String, Node> nodes = new TreeMap<>();
    /** The results of {@link #children} that are not empty, until a child changes. Guarded by {@code nodes}. */
    private final Map<String, List<Node>> childLists = new HashMap<>();
    /** The changes since that response. */
    private final List<Change> pending = new ArrayList<>();
    /** True if {@code pending} may remove znodes that it then adds again unchanged. */
    private boolean isReloading;
    /** The cached znodes that the stream has removed, but that may only be unreadable. Their deletion has no event. */
    private final Set<String> unreadable = new HashSet<>();

    private Moment nextListing = Moment.now();

    /** Is null during the initial load. */
    private Listener listener;

    /** The refusal of the stream. */
    private volatile GroveException error;
    /** Is set while a cached znode is unreadable. */
    private volatile GroveException denial;
    /** The zxid as of which {@code nodes} is complete. */
    private volatile long zxid;
    /** The number of the client's grants that no read needs to wait for. */
    private volatile long grantsSeen;

    /** {@code depth} is the number of levels below the root, or 0 for all. */
    Cache(Znodes znodes, String root, int depth, Listener listener) throws InterruptedException {
        Objects.requireNonNull(listener, "listener");
        core = znodes.core;
        this.znodes = znodes;
        this.root = root;
        this.depth = depth;
        stream = new Subscription<>(
                znodes,
                CoordinationServiceGrpc.getWatchMethod(),
                ByteString.EMPTY,
                (after, heartbeatMs) -> WatchRequest.newBuilder()
                        .setPath(znodes.absolute(root))
                        .setRecursive(true)
                        .setInitialState(true)
                        .setMaxDepth(depth)
                        .setStartCursor(after)
                        .setBookmarkIntervalMs(heartbeatMs)
                        .build());
        load(znodes.deadline());
        this.listener = listener;
        stream.follow("cache of " + root, this::accept, this::onRefusal);
    }

    /** Waits until the cache shows everything that its client has written, queued or read so far. Throws the cache's {@link #error}. */
    public void sync() throws InterruptedException {
        Deadline deadline = znodes.deadline();
        core.guard.awaitWrites(deadline);
        long wanted = core.requests.seenZxid(deadline);
        stream.catchUp(wanted, () -> zxid >= wanted || isStopped(), deadline);
        error().ifPresent(refusal -> {
            throw GroveException.of(refusal.failure);
        });
    }

    private boolean isStopped() {
        return error != null || stream.isClosed();
    }

    /** Waits for the writes that precede the grants of the held locks. An outage ends the wait together with the lock. */
    private void catchUpWithGrants() {
        if (stream.isClosed()) {
            throw GroveException.of(Failure.CLOSED);
        }
        long grants = core.guard.grants.get();
        if (grants == grantsSeen) {
            return;
        }
        var deadline = new Deadline(core.settings.retryTimeout(), true, () -> false);
        for (Lock lock : core.guard.held) {
            BooleanSupplier isDone = () -> zxid >= lock.grantZxid || isStopped() || !lock.isHeld();
            while (lock.claim.isLock() && !isDone.getAsBoolean()) {
                Lifecycle.despiteInterrupt(() -> stream.catchUp(lock.grantZxid, isDone, deadline));
            }
        }
        if (error == null) {
            grantsSeen = grants;
        }
    }

    /** Returns a cached znode. The path is absolute, and must be within the cache's root. */
    public Optional<Node> get(String path) {
        checkPath(path);
        catchUpWithGrants();
        synchronized (nodes) {
            return Optional.ofNullable(nodes.get(path));
        }
    }

    /** Returns the cached children of a znode, oldest first. */
    public List<Node> children(String path) {
        checkPath(path);
        catchUpWithGrants();
        synchronized (nodes) {
            List<Node> children = childLists.computeIfAbsent(path, this::listChildren);
            if (children.isEmpty()) {
                childLists.remove(path);
            }
            return children;
        }
    }

    private List<Node> listChildren(String path) {
        String prefix = prefixOf(path);
        return startingWith(prefix).stream()
                .filter(node -> !node.path().equals(path) && node.path().indexOf('/', prefix.length()) < 0)
                .sorted(Comparator.comparingLong(node -> node.stat().czxid()))
                .toList();
    }

    /** Returns all cached znodes, sorted by path. */
    public List<Node> nodes() {
        catchUpWithGrants();
        return startingWith("/");
    }

    /** Returns the reason why the cache does not follow changes, such as {@code NOAUTH}, until it follows them again. */
    public Optional<GroveException> error() {
        return Optional.ofNullable(stream.isClosed() ? GroveException.of(Failure.CLOSED) : error)
                .or(() -> Optional.ofNullable(denial));
    }

    /** A path that the cache cannot contain must not look like a missing znode. */
    private void checkPath(String path) {
        String prefix = prefixOf(root);
        if (!path.equals(root) && (!path.startsWith(prefix) || path.endsWith("/") || path.contains("//"))) {
            throw new IllegalArgumentException("the cache of " + root + " cannot contain \"" + path
                    + "\"; pass a full path, such as " + prefix + "name");
        }
    }

    private static String prefixOf(String path) {
        return path.equals("/") ? path : path + "/";
    }

    private List<Node> startingWith(String prefix) {
        synchronized (nodes) {
            return List.copyOf(
                    nodes.subMap(prefix, prefix + Character.MAX_VALUE).values());
        }
    }

    private void load(Deadline deadline) throws InterruptedException {
        WatchResponse response = stream.open(deadline);
        try {
            while (!accept(response)) {
                response = stream.next(deadline);
            }
        } catch (RuntimeException | InterruptedException e) {
            stream.close();
            throw e;
        }
    }

    private void onRefusal(GroveException e) {
        if (!core.isTemporaryRefusal(e)) {
            boolean isNew = error == null || error.code() != e.code();
            error = e;
            if (isNew) {
                stream.callLater(() -> listener.onError(e));
            }
        }
    }

    /** Returns true if the response has completed a consistent state. */
    private boolean accept(WatchResponse response) {
        for (String absolute : response.getClearPrefixesList()) {
            String prefix = core.chroot.relative(absolute);
            isReloading = true;
            pending.removeIf(change -> change.path().startsWith(prefix));
            List<Node> removed = startingWith(prefix);
            for (int i = removed.size() - 1; i >= 0; i--) {
                pending.add(new Change(removed.get(i).path(), Optional.empty()));
            }
        }
        for (WatchEvent event : response.getEventsList()) {
            String path = core.chroot.relative(event.getPath());
            boolean isDeleted = event.getType() == EventType.EVENT_TYPE_NODE_DELETED;
            isReloading |= isDeleted && event.getDataAbsent();
            pending.add(new Change(
                    path,
                    isDeleted ? Optional.empty() : Optional.of(new Node(path, event.getData(), event.getStat()))));
        }
        if (response.getConsistent()) {
            Lifecycle.despiteInterrupt(() -> publish(response.getZxid()));
        }
        return response.getConsistent();
    }

    @SuppressWarnings("ReferenceEquality") // Two changes of a path can be equal.
    private void publish(long asOf) throws InterruptedException {
        keepUnreadable();
        Map<String, Change> last = new HashMap<>();
        if (isReloading) {
            pending.forEach(change -> last.put(change.path(), change));
        }
        List<Change> changes = new ArrayList<>();
        synchronized (nodes) {
            for (Change change : pending) {
                if (last.getOrDefault(change.path(), change) == change && apply(change.path(), change.node())) {
                    changes.add(change);
                    childLists.remove(
                            change.path().substring(0, Math.max(1, change.path().lastIndexOf('/'))));
                }
            }
        }
        pending.clear();
        isReloading = false;
        error = null;
        denial = unreadable.isEmpty() ? null : denial;
        zxid = asOf;
        if (listener != null) {
            changes.forEach(change -> stream.callLater(() -> listener.onChange(change.path(), change.node())));
        }
    }

    /** Drops the pending removals of znodes that still exist, and adds those of unreadable znodes that no longer do. */
    private void keepUnreadable() throws InterruptedException {
        if (!isReloading && unreadable.isEmpty()) {
            return;
        }
        for (Change change : pending) {
            if (change.node().isPresent()) {
                unreadable.remove(change.path());
            } else if (isReloading && nodes.containsKey(change.path())) {
                unreadable.add(change.path());
            }
        }
        if (!unreadable.isEmpty() && (isReloading || nextListing.hasPassed())) {
            removeDeleted();
        }
        pending.removeIf(change -> change.node().isEmpty() && unreadable.contains(change.path()));
    }

    private void removeDeleted() throws InterruptedException {
        long began = System.nanoTime();
        NavigableSet<String> deleted = new TreeSet<>(unreadable);
        List<String> denied = new ArrayList<>();
        // If the listing fails, the next response repeats it.
        znodes.list(root, depth, (path, node) -> {
            if (node.getUnreadable()) {
                var below = deleted.subSet(prefixOf(path), prefixOf(path) + Character.MAX_VALUE);
                if (deleted.remove(path) || !below.isEmpty()) {
                    denied.add(path);
                    below.clear();
                }
            } else if (deleted.contains(path)
                    && nodes.get(path).stat().czxid() == node.getStat().getCzxid()) {
                // The znode is readable again, and the stream is about to send it.
                deleted.remove(path);
            }
        });
        nextListing = Moment.now().plusMillis(1_000 + PAUSE_PER_LISTING_TIME * (System.nanoTime() - began) / 1_000_000);
        unreadable.removeAll(deleted);
        deleted.descendingSet().forEach(path -> pending.add(new Change(path, Optional.empty())));
        if (denial == null && !denied.isEmpty()) {
            var e = GroveException.of(
                    GroveException.Code.NOAUTH,
                    denied.getFirst(),
                    "the znode is no longer readable, so the cache keeps its last state");
            denial = e;
            Lifecycle.LOG.warn("The cache of {} is not current: {}", root, e.getMessage());
            stream.callLater(() -> listener.onError(e));
        }
    }

    /** Returns false if the cache already had this state. */
    private boolean apply(String path, Optional<Node> node) {
        Node old = node.isPresent() ? nodes.put(path, node.get()) : nodes.remove(path);
        if (old == null || node.isEmpty()) {
            return old != null || node.isPresent();
        }
        // The writes of one multi share an mzxid, and a znode that is created again can have the same version.
        return old.stat().mzxid() != node.get().stat().mzxid()
                || old.stat().version() != node.get().stat().version();
    }

    /** Stops following the subtree. Later reads fail with {@code CLOSED}. */
    @Override
    public void close() {
        stream.close();
    }
}
