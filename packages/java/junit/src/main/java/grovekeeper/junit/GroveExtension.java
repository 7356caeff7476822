package grovekeeper.junit;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Starts a {@link GroveReplica} for tests. Register it with {@code @RegisterExtension}. In a static field, it runs one replica for the
 * test class, including its nested classes. In an instance field, it runs a new replica for each test instance, which by default means
 * for each test. In a {@code @SpringBootTest}, it connects Grove's starter to the replica; {@code @ExtendWith} is then enough.
 */
public final class GroveExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    /** The extensions of the running test classes, because one that {@code @ExtendWith} registers is in no field. */
    static final Map<Class<?>, GroveExtension> BY_CLASS = new ConcurrentHashMap<>();

    private final GroveOptions options;
    private GroveReplica replica;
    /** Counts the owner and a Spring context, which may start and end in any order. */
    private int users;
    /** The ID of the class or test that started the replica. The replica stops when that class or test ends. */
    private String owner;

    /** Creates an extension with the default options. */
    public GroveExtension() {
        this(new GroveOptions());
    }

    /**
     * Creates an extension.
     *
     * @param options the replica's configuration
     */
    public GroveExtension(GroveOptions options) {
        this.options = Objects.requireNonNull(options, "options");
    }

    /** {@return the connect string for Curator and other ZooKeeper clients} */
    public String connectString() {
        return running().connectString();
    }

    /** {@return the gRPC endpoints, each as {@code host:port}} */
    public List<String> endpoints() {
        return running().endpoints();
    }

    /** {@return everything that the replica has logged} */
    public String output() {
        return running().output();
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        enter(context);
        BY_CLASS.put(context.getRequiredTestClass(), this);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        enter(context);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        leave(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        BY_CLASS.remove(context.getRequiredTestClass());
        leave(context);
    }

    private synchronized void enter(ExtensionContext context) {
        if (owner == null) {
            retain();
            owner = context.getUniqueId();
        }
    }

    private synchronized void leave(ExtensionContext context) {
        if (context.getUniqueId().equals(owner)) {
            owner = null;
            release();
        }
    }

    /** Keeps the replica running until a matching {@link #release}. */
    synchronized void retain() {
        if (users == 0) {
            replica = GroveReplica.start(options);
        }
        users++;
    }

    synchronized void release() {
        if (--users == 0) {
            GroveReplica stopping = replica;
            replica = null;
            stopping.close();
        }
    }

    private synchronized GroveReplica running() {
        if (replica == null) {
            throw new IllegalStateException(
                    "the replica is not running; annotate the GroveExtension field with @RegisterExtension, and "
                            + "use it in a test or a @BeforeEach method, or in a @BeforeAll method if the field is static");
        }
        return replica;
    }
}
