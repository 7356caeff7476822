package grovekeeper;

import java.util.List;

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

    /** Stops updating the list. */
    @Override
    public void close() {
        cache.close();
    }
}
