package grovekeeper.junit;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;

/** Points the starter at the test's replica, before the application imports its configuration. */
final class SpringProperties implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {
    /** These properties describe the application's real cluster. */
    private static final List<String> CLEARED = List.of(
            "cluster-id",
            "user",
            "password",
            "token",
            "token-file",
            "tls.ca",
            "tls.cert",
            "tls.key",
            "tls.server-name");

    /** The source of the properties in the test's annotations, which take precedence. */
    private static final String INLINED = "Inlined Test Properties";

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE + 1;
    }

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        // In a test, Spring Boot makes the test class the main class.
        SpringReplicas.ownerOf(event.getSpringApplication().getMainApplicationClass())
                .ifPresent(owner -> {
                    Map<String, Object> properties = new HashMap<>();
                    CLEARED.forEach(name -> properties.put("grove." + name, ""));
                    properties.put("grove.enabled", true);
                    properties.put("grove.tls.enabled", false);
                    properties.put(
                            "grove.endpoints",
                            String.join(",", SpringReplicas.acquire(owner).endpoints()));
                    var source = new MapPropertySource("GroveExtension", properties);
                    MutablePropertySources sources = event.getEnvironment().getPropertySources();
                    if (sources.contains(INLINED)) {
                        sources.addAfter(INLINED, source);
                    } else {
                        sources.addFirst(source);
                    }
                });
    }
}
