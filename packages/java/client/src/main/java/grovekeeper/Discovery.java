package grovekeeper;

import java.util.List;
import java.util.Optional;

/** A live list of the instances of a service, whichever library has registered them. An outage does not empty it. */
public final class Discovery implements AutoCloseable {
    private final Cache cache;
    private final String path;

    Discovery(Cache cache, String path) {
        this.cache = cache;
        this.path = path;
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
        cache.close();
    }
}
