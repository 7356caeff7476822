package grovekeeper.spring;

import static java.util.stream.Collectors.toUnmodifiableMap;

import grovekeeper.Node;
import java.util.List;
import java.util.Map;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** An immutable snapshot of an imported subtree. A change replaces the whole source, so it is never half applied. */
final class ConfigSource extends MapPropertySource {
    static final String PREFIX = "grove:";

    final String root;
    final boolean isOptional;

    ConfigSource(String root, boolean isOptional, List<Node> nodes) {
        super(PREFIX + root, properties(root, nodes));
        this.root = root;
        this.isOptional = isOptional;
    }

    /** Returns the sources in their order of precedence. */
    static List<ConfigSource> allOf(ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .filter(ConfigSource.class::isInstance)
                .map(ConfigSource.class::cast)
                .toList();
    }

    ConfigSource with(List<Node> nodes) {
        return new ConfigSource(root, isOptional, nodes);
    }

    /** An empty znode is only a parent. Of the znodes {@code a.b} and {@code a/b}, the later in the list applies. */
    private static Map<String, Object> properties(String root, List<Node> nodes) {
        return nodes.stream()
                .filter(node -> !node.path().equals(root) && !node.text().isEmpty())
                .collect(toUnmodifiableMap(
                        node -> node.path().substring(root.length() + 1).replace('/', '.'),
                        Node::text,
                        (earlier, later) -> later));
    }
}
