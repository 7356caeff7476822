package grovekeeper.spring;

import grovekeeper.Cache;
import grovekeeper.GroveClient;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Keeps the {@code grove:} imports up to date, and publishes a {@link GroveConfigChangedEvent} after each change. It has a
 * client of its own, so that it can connect after the application has started.
 */
public final class GroveConfig implements SmartLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(GroveConfig.class);
    private static final long RETRY_MS = 1_000;

    private final ConfigurableEnvironment environment;
    private final GroveProperties properties;
    private final ApplicationEventPublisher events;
    /** Its monitor also keeps the property sources from changing while a value is bound. */
    private final List<Runnable> bindings = new ArrayList<>();

    private volatile Thread follower;

    GroveConfig(ConfigurableEnvironment environment, GroveProperties properties, ApplicationEventPublisher events) {
        this.environment = environment;
        this.properties = properties;
        this.events = events;
    }

    /**
     * Binds the properties below {@code prefix} to a new object, such as a record, now and after each change. If a change
     * cannot be bound, the error is logged, and the supplier keeps the previous object. Call it once, in a constructor.
     */
    public <T> Supplier<T> bind(String prefix, Class<T> type) {
        var value = new AtomicReference<T>();
        Runnable binding = () -> value.set(Binder.get(environment).bindOrCreate(prefix, type));
        synchronized (bindings) {
            binding.run();
            bindings.add(binding);
        }
        return value::get;
    }

    @Override
    public void start() {
        if (!ConfigSource.allOf(environment).isEmpty()) {
            follower = new Thread(this::run, "grove-config");
            follower.setDaemon(true);
            follower.start();
        }
    }

    @Override
    public void stop() {
        beginStop().join();
    }

    /** Lets the context wait for a running listener, before it destroys the beans. */
    @Override
    public void stop(Runnable callback) {
        beginStop().thenRun(callback);
    }

    private CompletableFuture<Void> beginStop() {
        Thread stopping = follower;
        follower = null;
        return Stopping.begin(() -> {
            if (stopping != null) {
                stopping.interrupt();
                stopping.join();
            }
        });
    }

    @Override
    public boolean isRunning() {
        return follower != null;
    }

    private boolean isFollower() {
        return Thread.currentThread().equals(follower);
    }

    private void run() {
        try {
            for (; isFollower(); Thread.sleep(RETRY_MS)) {
                try (GroveClient client = properties.toBuilder().connect()) {
                    follow(client);
                } catch (RuntimeException e) {
                    LOG.warn("Cannot follow the configuration in Grove, and will retry: {}", e.getMessage());
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("Stopped following the configuration");
        }
    }

    private void follow(GroveClient client) throws InterruptedException {
        // Otherwise, a lagging replica could replace the values that were read at startup with older ones.
        client.sync();
        var changes = new Semaphore(1);
        Map<String, Cache> caches = new HashMap<>();
        for (ConfigSource source : ConfigSource.allOf(environment)) {
            caches.put(source.root, client.cache(source.root, (path, node) -> changes.release()));
        }
        while (isFollower()) {
            changes.acquire();
            changes.drainPermits();
            Set<String> keys = apply(caches);
            if (!keys.isEmpty()) {
                LOG.info("The configuration has changed: {}", keys);
                contain("A listener has failed", () -> events.publishEvent(new GroveConfigChangedEvent(keys)));
            }
        }
    }

    /** Returns the changed keys. */
    private Set<String> apply(Map<String, Cache> caches) {
        Set<String> keys = new TreeSet<>();
        synchronized (bindings) {
            for (ConfigSource old : ConfigSource.allOf(environment)) {
                ConfigSource next = old.with(caches.get(old.root).nodes());
                Stream.concat(Stream.of(old.getPropertyNames()), Stream.of(next.getPropertyNames()))
                        .filter(key -> !Objects.equals(old.getProperty(key), next.getProperty(key)))
                        .forEach(keys::add);
                environment.getPropertySources().replace(old.getName(), next);
            }
            if (!keys.isEmpty()) {
                bindings.forEach(binding -> contain("The change is invalid, so the previous values remain", binding));
            }
        }
        return Collections.unmodifiableSet(keys);
    }

    /** Runs code of the application, whose failure must not end the updates. */
    private static void contain(String message, Runnable code) {
        try {
            code.run();
        } catch (Throwable e) {
            LOG.error(message, e);
        }
    }
}
