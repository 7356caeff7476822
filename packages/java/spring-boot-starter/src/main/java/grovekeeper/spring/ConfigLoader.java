package grovekeeper.spring;

import grovekeeper.Cache;
import grovekeeper.GroveClient;
import grovekeeper.GroveException;
import java.util.List;
import org.apache.commons.logging.Log;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.Assert;

/**
 * Reads the imported subtrees at startup. It runs after Spring has read all files, so the connection's properties may be
 * in any of them, including those of profiles.
 */
final class ConfigLoader implements EnvironmentPostProcessor, Ordered {
    private final Log log;

    ConfigLoader(DeferredLogFactory logs) {
        log = logs.getLog(GroveConfig.class);
    }

    @Override
    public int getOrder() {
        return ConfigDataEnvironmentPostProcessor.ORDER + 1;
    }

    @Override
    public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
        List<ConfigSource> sources = ConfigSource.allOf(environment);
        if (sources.isEmpty()) {
            return;
        }
        try (GroveClient client = GroveProperties.of(environment).toBuilder().connect()) {
            client.sync();
            for (ConfigSource source : sources) {
                environment.getPropertySources().replace(source.getName(), read(client, source));
            }
        } catch (GroveException e) {
            if (e.code() != GroveException.Code.TIMEOUT || !sources.stream().allMatch(source -> source.isOptional)) {
                throw e;
            }
            log.warn("Starting without the optional configuration, until Grove is available: " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while reading the configuration from Grove", e);
        }
    }

    private ConfigSource read(GroveClient client, ConfigSource source) throws InterruptedException {
        try (Cache cache = client.cache(source.root)) {
            var root = cache.get(source.root);
            Assert.state(
                    root.isPresent() || source.isOptional,
                    "the imported znode %s does not exist; run `grove create -p %1$s`, or import optional:grove:%1$s"
                            .formatted(source.root));
            if (root.isPresent() && !root.get().text().isEmpty()) {
                log.warn("The data of " + source.root + " is ignored; store each property in a znode below it");
            }
            return source.with(cache.nodes());
        }
    }
}
