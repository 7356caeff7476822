package grovekeeper.spring;

import grovekeeper.Cache;
import grovekeeper.Node;
import java.util.*;
import java.util.stream.Stream;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.util.Assert;

/** The current properties of one {@code grove:} import. The environment has a view of them for each profile. */
final class ConfigImport extends ConfigDataResource {
    static final String PREFIX = "grove:";
    private static final String NO_PROFILE = "";

    /** The properties by profile. It is immutable, so a change is never half applied. */
    record Snapshot(Map<String, Map<String, Object>> byProfile) {
        Map<String, Object> of(String profile) {
            return byProfile.getOrDefault(profile, Map.of());
        }

        Set<String> keysChangedSince(Snapshot old) {
            Set<String> keys = new HashSet<>();
            byProfile.forEach((profile, properties) -> Stream.of(properties, old.of(profile))
                    .flatMap(either -> either.keySet().stream())
                    .filter(key ->
                            !Objects.equals(properties.get(key), old.of(profile).get(key)))
                    .forEach(keys::add));
            return keys;
        }
    }

    private final class View extends EnumerablePropertySource<ConfigImport> {
        private final String profile;

        View(String profile) {
            super(PREFIX + pathOf(profile), ConfigImport.this);
            this.profile = profile;
        }

        @Override
        public String[] getPropertyNames() {
            return current.of(profile).keySet().toArray(String[]::new);
        }

        @Override
        public Object getProperty(String name) {
            return current.of(profile).get(name);
        }
    }

    private final String root;
    /** Later profiles take precedence. */
    private final List<String> profiles = new ArrayList<>(List.of(NO_PROFILE));

    volatile boolean isRequired;
    /** Is set by {@link ConfigLoader}, which Spring Cloud runs again at each refresh. */
    volatile boolean isLoaded;

    volatile Snapshot current = new Snapshot(Map.of());

    ConfigImport(String root, List<String> profiles) {
        this.root = root;
        this.profiles.addAll(profiles);
    }

    /** Spring Boot puts only the profile-specific sources ahead of the application's own profile files. */
    ConfigData toConfigData() {
        List<View> views = profiles.stream().map(View::new).toList();
        return new ConfigData(
                views,
                view -> view.equals(views.getFirst())
                        ? ConfigData.Options.NONE
                        : ConfigData.Options.of(ConfigData.Option.PROFILE_SPECIFIC));
    }

    /** Returns the roots of the subtrees that {@link #read} needs. */
    List<String> paths() {
        return profiles.stream().map(this::pathOf).toList();
    }

    /** A file's variants are named as in Spring Boot, and a subtree's as in Spring Cloud ZooKeeper. */
    private String pathOf(String profile) {
        if (profile.equals(NO_PROFILE)) {
            return root;
        }
        int dot = root.lastIndexOf('.');
        return ConfigDocuments.isFile(root)
                ? root.substring(0, dot) + "-" + profile + root.substring(dot)
                : root + "," + profile;
    }

    /** Returns the properties in the caches of the {@link #paths}. Throws if the application could not start with them. */
    Snapshot read(Map<String, Cache> caches, Environment environment) {
        List<Node> shared = caches.get(root).nodes();
        Assert.state(
                !shared.isEmpty() || !isRequired,
                "the imported znode %s does not exist; run `grove import DIRECTORY %1$s`, or import optional:grove:%1$s"
                        .formatted(root));
        Map<String, Map<String, Object>> byProfile = new HashMap<>();
        for (String profile : profiles) {
            String path = pathOf(profile);
            var documents = new ConfigDocuments(environment);
            if (profile.equals(NO_PROFILE)) {
                documents.addSubtree(path, shared, "application");
            } else {
                documents.addFiles(root + "/application-" + profile, shared);
                documents.addSubtree(path, caches.get(path).nodes(), "application", "application-" + profile);
            }
            byProfile.put(profile, documents.properties());
        }
        return new Snapshot(byProfile);
    }

    @Override
    public String toString() {
        return PREFIX + root;
    }
}
