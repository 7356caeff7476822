package grovekeeper.spring;

import grovekeeper.Cache;
import grovekeeper.GroveClient;
import grovekeeper.GroveException;
import grovekeeper.Node;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.commons.logging.Log;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.bootstrap.ConfigurableBootstrapContext;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Reads each import once, at startup. It runs after Spring has read all files, so the connection's properties may be in
 * any of them, including those of profiles.
 */
final class ConfigLoader implements EnvironmentPostProcessor, Ordered {
    private final Log log;
    private final ConfigImports imports;

    ConfigLoader(DeferredLogFactory logs, ConfigurableBootstrapContext bootstrap) {
        log = logs.getLog(GroveConfig.class);
        imports = ConfigImports.of(bootstrap);
    }

    @Override
    public int getOrder() {
        return ConfigDataEnvironmentPostProcessor.ORDER + 1;
    }

    @Override
    public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
        List<ConfigImport> unread = imports.byRoot().values().stream()
                .filter(imported -> !imported.isLoaded)
                .toList();
        // A build must not depend on a cluster's data.
        if (unread.isEmpty() || Boolean.getBoolean(AbstractAotProcessor.AOT_PROCESSING)) {
            return;
        }
        GroveProperties properties = GroveProperties.of(environment);
        if (properties.enabled()) {
            read(unread, properties, environment);
        }
        unread.forEach(imported -> imported.isLoaded = true);
        imports.changes().release();
    }

    private void read(List<ConfigImport> unread, GroveProperties properties, ConfigurableEnvironment environment) {
        try (GroveClient client = properties.toBuilder().connect()) {
            client.sync();
            for (ConfigImport imported : unread) {
                Map<String, Cache> caches = new HashMap<>();
                for (String path : imported.paths()) {
                    caches.put(path, client.cache(path));
                    for (Node node : caches.get(path).nodes()) {
                        warnIfUnparsed(path, node);
                        requireReadableChildren(client, caches.get(path), node);
                    }
                }
                imported.current = imported.read(caches, environment);
            }
        } catch (GroveException e) {
            if (e.code() == GroveException.Code.NOAUTH) {
                throw new IllegalStateException(
                        ("cannot read %s. The imports need READ on all znodes of %s, even if a profile has none;"
                                        + " ask for that permission, or import a path below one that you may read")
                                .formatted(
                                        e.path(),
                                        unread.stream()
                                                .flatMap(imported -> imported.paths().stream())
                                                .toList()),
                        e);
            }
            if (e.code() != GroveException.Code.TIMEOUT || unread.stream().anyMatch(imported -> imported.isRequired)) {
                throw e;
            }
            log.warn("Starting without the optional configuration, until Grove is available: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while reading the configuration from Grove", e);
        }
    }

    /** A cache omits unreadable znodes, so the jar's values would silently take their place. */
    private static void requireReadableChildren(GroveClient client, Cache cache, Node node)
            throws InterruptedException {
        if (node.stat().numChildren() > cache.children(node.path()).size()) {
            try {
                for (String name : client.children(node.path())) {
                    client.get(node.path() + "/" + name);
                }
            } catch (GroveException.NoNode _) {
                // A concurrent deletion explains the difference.
            }
        }
    }

    private void warnIfUnparsed(String root, Node node) {
        String path = node.path();
        if (node.text().isEmpty()
                || (ConfigDocuments.isFile(path) && imports.byRoot().containsKey(path))) {
            return;
        }
        if (path.equals(root)) {
            if (!ConfigDocuments.isFile(path)) {
                log.warn("The data of " + path + " is ignored; store each property in a znode below it");
            }
        } else if (ConfigDocuments.isFile(path) && !ConfigDocuments.isApplicationFile(root, path)) {
            log.warn(path + " is a single property; to read it as a file, import grove:" + path);
        }
    }
}
