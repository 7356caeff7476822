package grovekeeper;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A live list of the instances of a service, whichever library has registered them. An outage does not empty it. */
public final class Discovery implements AutoCloseable {
    private final Cache cache;
    private final String path;
    /** Is null until the first list can be reported, and after the close. */
    private volatile Consumer<List<Node>> listener;
    /** The instances that were last reported. Guarded by this. */
    private List<Node> reported;

    /** {@code listener} may be null. */
    Discovery(Znodes znodes, String path, Consumer<List<Node>> listener) throws InterruptedException {
        this.path = path;
        cache = new Cache(znodes, path, 1, (changed, node) -> report());
        this.listener = listener;
        report();
    }

    /** The cache reports each znode of a multi, and the service's own znode, although the list is then the same. */
    private synchronized void report() {
        Consumer<List<Node>> current = listener;
        if (current == null) {
            return;
        }
        List<Node> instances = instances();
        if (!instances.equals(reported)) {
            reported = instances;
            Background.callListener(() -> current.accept(instances));
        }
    }

    /** Returns the znodes of the instances, oldest first. */
    public List<Node> instances() {
        return cache.children(path);
    }

    /** Returns the reason why the list is not being updated, such as {@code NOAUTH}. */
    public Optional<GroveException> error() {
        return cache.error();
    }

    /** Stops updating the list. */
    @Override
    public void close() {
        listener = null;
        cache.close();
    }
}
