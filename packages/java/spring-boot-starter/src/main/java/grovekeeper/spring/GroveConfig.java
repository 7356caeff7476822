package grovekeeper.spring;

import grovekeeper.Cache;
import grovekeeper.GroveClient;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.source.ConfigurationPropertyCaching;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * Keeps the {@code grove:} imports up to date, and publishes a {@link GroveConfigChangedEvent} after each change. It has a
 * client of its own, so that it can connect after the application has started.
 */
public final class GroveConfig implements SmartLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(GroveConfig.class);
    private static final long RETRY_MS = 1_000;

    private final ConfigurableApplicationContext context;
    private final GroveProperties properties;
    private final ConfigImports imports;
    private final LogLevels logLevels;
    /** Its monitor also keeps the imports from changing while a value is bound. */
    private final List<ConfigBinding<?>> bindings = new ArrayList<>();

    private volatile Thread follower;

    GroveConfig(ConfigurableApplicationContext context, GroveProperties properties) {
        this.context = context;
        this.properties = properties;
        // It is null unless a SpringApplication has created this context. A parent context follows its own imports.
        imports = (ConfigImports) context.getBeanFactory().getSingleton(ConfigImports.BEAN_NAME);
        logLevels = new LogLevels(context);
    }

    /**
     * Binds the properties below {@code prefix} to a new object, such as a record, now and after each change. The
     * converters and validators of {@code @ConfigurationProperties} apply. If a change is invalid, the error is logged, and
     * the supplier keeps the previous object. Call it once, in the constructor of a singleton.
     */
    public <T> Supplier<T> bind(String prefix, Class<T> type) {
        var binding = new ConfigBinding<>(context, prefix, type);
        synchronized (bindings) {
            binding.update();
            bindings.add(binding);
        }
        return binding;
    }

    @Override
    public void start() {
        if (properties.enabled() && imports != null && !imports.byRoot().isEmpty()) {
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
        Semaphore changes = imports.changes();
        Map<String, Cache> caches = new HashMap<>();
        changes.release();
        while (isFollower()) {
            changes.acquire();
            changes.drainPermits();
            List<ConfigImport> all = List.copyOf(imports.byRoot().values());
            for (ConfigImport imported : all) {
                for (String path : imported.paths()) {
                    if (!caches.containsKey(path)) {
                        // Otherwise, a lagging replica could replace the values of the startup with older ones.
                        client.sync();
                        caches.put(path, client.cache(path, (_, _) -> changes.release()));
                    }
                }
            }
            Set<String> keys = apply(all, caches);
            if (!keys.isEmpty()) {
                LOG.info("The configuration has changed: {}", keys);
                contain("Cannot apply logging.level", logLevels::update);
                contain("A listener has failed", () -> context.publishEvent(new GroveConfigChangedEvent(keys)));
            }
        }
    }

    /** Returns the keys whose effective value has changed. */
    private Set<String> apply(List<ConfigImport> all, Map<String, Cache> caches) {
        Map<ConfigImport, ConfigImport.Snapshot> changed = new HashMap<>();
        Map<String, Optional<String>> before = new TreeMap<>();
        for (ConfigImport imported : all) {
            try {
                ConfigImport.Snapshot next = imported.read(caches, context.getEnvironment());
                next.keysChangedSince(imported.current).forEach(key -> before.put(key, effectiveValue(key)));
                changed.put(imported, next);
            } catch (IllegalStateException | IllegalArgumentException | BindException e) {
                LOG.error("Keeping the previous values of {}: {}", imported, e.getMessage());
            }
        }
        synchronized (bindings) {
            changed.forEach((imported, next) -> imported.current = next);
            // Concurrent binders can leave the caching of property names enabled.
            ConfigurationPropertyCaching.get(context.getEnvironment()).clear();
            before.entrySet().removeIf(old -> old.getValue().equals(effectiveValue(old.getKey())));
            if (!before.isEmpty()) {
                for (ConfigBinding<?> binding : bindings) {
                    contain("The properties are invalid, so a bound object keeps its values", binding::update);
                }
            }
        }
        return Collections.unmodifiableSet(before.keySet());
    }

    /** The canonical name also finds other spellings, such as an environment variable. Placeholders stay unresolved. */
    private Optional<String> effectiveValue(String key) {
        return Stream.of(ConfigurationPropertyName.adapt(key, '.').toString(), key)
                .flatMap(name ->
                        context.getEnvironment().getPropertySources().stream().map(source -> source.getProperty(name)))
                .filter(Objects::nonNull)
                .findFirst()
                .map(Object::toString);
    }

    /** Runs code of the application, whose failure must not end the updates. */
    static void contain(String message, Runnable code) {
        try {
            code.run();
        } catch (Throwable e) {
            LOG.error(message, e);
        }
    }
}
