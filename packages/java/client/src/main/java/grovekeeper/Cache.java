package grovekeeper;

import java.util.*;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * A local copy of a subtree. It follows all changes, including the client's own, after a short delay. During an outage or
 * a refusal, it keeps its state. A child's creation or deletion does not update the parent's Stat.
 */
public final class Cache implements AutoCloseable {
    /** Receives the changes in order, on the cache's own thread. The cache does not advance while a call runs. */
    public interface Listener {
        /** Reports a znode's new state, which is empty after a deletion. */
        void onChange(String path, Optional<Node> node);
    }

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

    private void load(Deadline deadline) throws InterruptedException {
        Znodes.Subtree subtree = znodes.subtree(root, depth, deadline);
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
        if (watch == null) {
            load(follower.forever());
        }
        Watch.Event event;
        try {
            event = watch.take();
        } catch (GroveException e) {
            closeWatch();
            throw e;
        }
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
