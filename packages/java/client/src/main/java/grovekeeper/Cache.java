package grovekeeper;

import grove.v1.Coordination.GetAllChildrenNumberRequest;
import grove.v1.CoordinationServiceGrpc;
import grovekeeper.GroveException.Code;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * A local copy of a subtree. It follows all changes, including the client's own, after a short delay. During an outage or
 * a refusal, it keeps its state, and {@link #error} returns the refusal. A child's creation or deletion does not update the parent's Stat.
 */
public final class Cache implements AutoCloseable {
    /** Receives the changes in order, on the cache's own thread. The cache does not advance while a call runs. */
    public interface Listener {
        /** Reports a znode's new state, which is empty after a deletion. */
        void onChange(String path, Optional<Node> node);

        /** Reports that the cache has stopped following, for example because its root is unreadable. It keeps retrying. */
        default void onError(GroveException error) {}
    }

    /** A changed ACL produces no event, so the cache asks whether it may still read its root. */
    private static final long ROOT_CHECK_MS = 2_000;

    private final Znodes znodes;
    private final String root;
    /** The number of levels below the root, or 0 for all. */
    private final int depth;

    private final Background follower;
    private final NavigableMap<String, Node> nodes = new ConcurrentSkipListMap<>();
    /** The mzxids that the last load has returned. Its later pages can be ahead of the watch. */
    private final Map<String, Long> loaded = new HashMap<>();

    private Listener listener = (path, node) -> {};
    /** Null if the subtree must be loaded again. */
    private Watch watch;

    private Moment nextRootCheck = Moment.now().plusMillis(ROOT_CHECK_MS);
    private volatile GroveException error;

    Cache(Znodes znodes, String root, int depth, Listener listener) throws InterruptedException {
        this.znodes = znodes;
        this.root = root;
        this.depth = depth;
        load(znodes.deadline());
        this.listener = Objects.requireNonNull(listener, "listener");
        follower = new Background(znodes.core.lifecycle);
        follower.start("cache of " + root, this::follow, this::closeWatch);
    }

    /** Returns a cached znode. */
    public Optional<Node> get(String path) {
        return Optional.ofNullable(nodes.get(path));
    }

    /** Returns the cached children of a znode, oldest first. */
    public List<Node> children(String path) {
        String prefix = path.equals("/") ? path : path + "/";
        return nodes.subMap(prefix, false, prefix + Character.MAX_VALUE, false).values().stream()
                .filter(node -> node.path().indexOf('/', prefix.length()) < 0)
                .sorted(Comparator.comparingLong(node -> node.stat().czxid()))
                .toList();
    }

    /** Returns all cached znodes, sorted by path. */
    public List<Node> nodes() {
        return List.copyOf(nodes.values());
    }

    /** Returns the reason why the cache does not follow changes, such as {@code NOAUTH}, until it has been loaded again. */
    public Optional<GroveException> error() {
        return Optional.ofNullable(error);
    }

    private void load(Deadline deadline) throws InterruptedException {
        Znodes.Subtree subtree = znodes.subtree(root, depth, nodes.containsKey(root), deadline);
        loaded.clear();
        for (Node node : subtree.nodes()) {
            loaded.put(node.path(), node.stat().mzxid());
            apply(node.path(), Optional.of(node));
        }
        nodes.descendingKeySet().stream()
                .filter(path -> !loaded.containsKey(path))
                .forEach(path -> apply(path, Optional.empty()));
        watch = new Watch(znodes, root, true, subtree.cursor(), deadline);
    }

    private void follow() throws InterruptedException {
        try {
            if (watch == null) {
                load(follower.forever());
                error = null;
            }
            if (nextRootCheck.hasPassed()) {
                checkRoot();
            }
            watch.poll(Duration.ofMillis(ROOT_CHECK_MS)).ifPresent(this::onEvent);
        } catch (GroveException e) {
            closeWatch();
            // After COMPACTED, loading again is routine.
            if (e.code() != Code.COMPACTED && !follower.isStopped()) {
                boolean isNew = error == null || error.code() != e.code();
                error = e;
                if (isNew) {
                    Background.callListener(() -> listener.onError(e));
                }
            }
            throw e;
        }
    }

    /** Throws NOAUTH if the root has become unreadable. Unlike Exists, this small read requires READ from the policy too. */
    private void checkRoot() throws InterruptedException {
        var request = GetAllChildrenNumberRequest.newBuilder()
                .setPath(znodes.absolute(root))
                .build();
        try {
            if (nodes.containsKey(root)) {
                znodes.read(CoordinationServiceGrpc.getGetAllChildrenNumberMethod(), request, follower.forever());
            }
        } catch (GroveException.NoNode e) {
            // The watch reports the deletion.
        }
        nextRootCheck = Moment.now().plusMillis(ROOT_CHECK_MS);
    }

    private void onEvent(Watch.Event event) {
        boolean isTooDeep = depth > 0 && levelOf(event.path()) > levelOf(root) + depth;
        if (isTooDeep || event.zxid() <= loaded.getOrDefault(event.path(), 0L)) {
            return;
        }
        loaded.remove(event.path());
        if (event.type() == Watch.Type.DELETED || event.node().isPresent()) {
            apply(event.path(), event.node());
        } else {
            closeWatch();
        }
    }

    private static long levelOf(String path) {
        return path.equals("/") ? 0 : path.chars().filter(each -> each == '/').count();
    }

    private void apply(String path, Optional<Node> node) {
        Node old = node.isPresent() ? nodes.put(path, node.get()) : nodes.remove(path);
        // The writes of one multi share an mzxid, and a znode that is created again can have the same version.
        boolean isSame = old == null
                ? node.isEmpty()
                : node.map(Node::stat)
                        .filter(stat -> stat.mzxid() == old.stat().mzxid()
                                && stat.version() == old.stat().version())
                        .isPresent();
        if (!isSame) {
            Background.callListener(() -> listener.onChange(path, node));
        }
    }

    private void closeWatch() {
        if (watch != null) {
            watch.close();
            watch = null;
        }
    }

    /** Stops following the subtree. The cached znodes remain readable. */
    @Override
    public void close() {
        follower.stop();
    }
}
