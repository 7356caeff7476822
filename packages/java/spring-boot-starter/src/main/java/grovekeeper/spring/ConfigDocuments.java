package grovekeeper.spring;

import static java.util.stream.Collectors.toSet;

import grovekeeper.Node;
import java.io.IOException;
import java.util.*;
import java.util.regex.Pattern;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.util.Assert;

/** Turns znodes into properties, by Spring Boot's rules for files and for {@code configtree:}. Later additions take precedence. */
final class ConfigDocuments {
    /** In ascending precedence. */
    private static final List<String> EXTENSIONS = List.of(".yaml", ".yml", ".properties");

    private static final Pattern APPLICATION = Pattern.compile("application(-[^/]+)?\\.\\w+");
    private static final Pattern SINGLE_LINE = Pattern.compile("\\A([^\\n]*?)\\r?\\n\\z");
    /** Spring Boot has evaluated these before the import is read. */
    private static final Pattern TOO_LATE = Pattern.compile("spring\\.(profiles|config\\.import)([.\\[].*)?");

    private final Environment environment;
    private final Map<String, Object> properties = new LinkedHashMap<>();

    ConfigDocuments(Environment environment) {
        this.environment = environment;
    }

    static boolean isFile(String path) {
        return EXTENSIONS.stream().anyMatch(path::endsWith);
    }

    /** Returns true if the znode is one of the files that Spring Boot would look for in the directory {@code root}. */
    static boolean isApplicationFile(String root, String path) {
        return isFile(path)
                && APPLICATION.matcher(path.substring(root.length() + 1)).matches();
    }

    Map<String, Object> properties() {
        return properties;
    }

    /** Adds the root if it is a file, then its files with these names, and then one property for each other znode. */
    void addSubtree(String root, List<Node> nodes, String... fileNames) {
        if (isFile(root) && !nodes.isEmpty()) {
            addFile(nodes.getFirst());
        }
        for (String name : fileNames) {
            addFiles(root + "/" + name, nodes);
        }
        Map<String, Object> tree = new LinkedHashMap<>();
        for (Node node : nodes) {
            // An empty znode is only a parent.
            if (!node.path().equals(root) && !node.text().isEmpty() && !isApplicationFile(root, node.path())) {
                String key = node.path().substring(root.length() + 1).replace('/', '.');
                tree.put(key, SINGLE_LINE.matcher(node.text()).replaceFirst("$1"));
            }
        }
        add(root, tree);
    }

    /** Adds the znodes whose path is {@code stem} and an extension. */
    void addFiles(String stem, List<Node> nodes) {
        for (String extension : EXTENSIONS) {
            nodes.stream().filter(node -> node.path().equals(stem + extension)).forEach(this::addFile);
        }
    }

    private void addFile(Node file) {
        var loader = file.path().endsWith(".properties")
                ? new PropertiesPropertySourceLoader()
                : new YamlPropertySourceLoader();
        List<PropertySource<?>> sources;
        try {
            sources = loader.load(file.path(), new ByteArrayResource(file.data(), file.path()));
        } catch (IOException | RuntimeException e) {
            throw new IllegalStateException("cannot parse the znode " + file.path() + ": " + e.getMessage(), e);
        }
        for (PropertySource<?> source : sources) {
            Map<String, Object> document = new LinkedHashMap<>();
            for (String key : ((EnumerablePropertySource<?>) source).getPropertyNames()) {
                document.put(key, source.getProperty(key));
            }
            add(file.path(), document);
        }
    }

    private void add(String path, Map<String, Object> document) {
        for (String key : document.keySet()) {
            Assert.state(
                    !TOO_LATE.matcher(uniform(key)).matches(),
                    () ->
                            "%s sets %s, but Grove is read after all profiles and imports; set it in the application instead"
                                    .formatted(path, key));
        }
        if (isActive(new Binder(new MapConfigurationPropertySource(document)))) {
            // As between property sources, a key replaces its other spellings, and a list replaces the whole list.
            Set<String> replaced = document.keySet().stream()
                    .map(key -> uniform(key).replaceFirst("\\[0].*", ""))
                    .collect(toSet());
            properties.keySet().removeIf(key -> replaced.contains(uniform(key).replaceFirst("\\[\\d+].*", "")));
            properties.putAll(document);
        }
    }

    private boolean isActive(Binder document) {
        CloudPlatform platform = Objects.requireNonNullElse(CloudPlatform.getActive(environment), CloudPlatform.NONE);
        return document.bind("spring.config.activate.on-profile", String[].class)
                        .map(profiles -> profiles.length == 0 || environment.matchesProfiles(profiles))
                        .orElse(true)
                && document.bind("spring.config.activate.on-cloud-platform", CloudPlatform.class)
                                .orElse(platform)
                        == platform;
    }

    private static String uniform(String key) {
        return key.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "");
    }
}
