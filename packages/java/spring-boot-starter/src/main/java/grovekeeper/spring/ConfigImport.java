package grovekeeper.spring;

import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.context.config.*;
import org.springframework.util.Assert;

/** Reserves the place of each {@code grove:} import among the property sources. {@link ConfigLoader} fills them. */
final class ConfigImport
        implements ConfigDataLocationResolver<ConfigImport.Resource>, ConfigDataLoader<ConfigImport.Resource> {

    static final class Resource extends ConfigDataResource {
        private final ConfigSource source;

        Resource(String root, boolean isOptional) {
            source = new ConfigSource(root, isOptional, List.of());
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Resource resource && source.equals(resource.source);
        }

        @Override
        public int hashCode() {
            return source.hashCode();
        }
    }

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(ConfigSource.PREFIX);
    }

    @Override
    public List<Resource> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return List.of();
    }

    /** Later resources take precedence. The comma is also the separator of Spring Cloud ZooKeeper. */
    @Override
    public List<Resource> resolveProfileSpecific(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        String root = location.getNonPrefixedValue(ConfigSource.PREFIX).replaceFirst("/$", "");
        Assert.isTrue(
                root.matches("(/[^/]+)+"),
                "invalid import \"" + location + "\"; use the path of a znode, such as grove:/config/app,"
                        + " and set the replicas in grove.endpoints");
        return Stream.concat(
                        Stream.of(new Resource(root, location.isOptional())),
                        profiles.getAccepted().stream().map(profile -> new Resource(root + "," + profile, true)))
                .toList();
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, Resource resource) {
        return new ConfigData(List.of(resource.source));
    }
}
