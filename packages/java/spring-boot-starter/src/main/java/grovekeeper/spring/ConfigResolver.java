package grovekeeper.spring;

import java.util.List;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.context.config.*;
import org.springframework.util.Assert;

/** Reserves the places of each {@code grove:} import among the property sources. {@link ConfigLoader} fills them. */
final class ConfigResolver implements ConfigDataLocationResolver<ConfigImport>, ConfigDataLoader<ConfigImport> {
    /** Spring Boot 3 skips {@link ConfigLoader}, but calls this method at every startup, even without an import. */
    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        String version = SpringBootVersion.getVersion();
        Assert.state(
                Integer.parseInt(version.substring(0, version.indexOf('.'))) >= 4,
                "grove-spring-boot-starter requires Spring Boot 4, but the application has " + version
                        + "; upgrade it, or depend on grove-client and declare the client as a bean");
        return location.hasPrefix(ConfigImport.PREFIX);
    }

    @Override
    public List<ConfigImport> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return List.of();
    }

    @Override
    public List<ConfigImport> resolveProfileSpecific(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        String root = location.getNonPrefixedValue(ConfigImport.PREFIX).replaceFirst("/$", "");
        Assert.isTrue(
                root.matches("(/[^/]+)+"),
                "invalid import \"" + location + "\"; use the path of a znode, such as grove:/config/app,"
                        + " and set the replicas in grove.endpoints");
        ConfigDataNotFoundAction ifMissing = context.getBinder()
                .bind(ConfigDataEnvironmentPostProcessor.ON_LOCATION_NOT_FOUND_PROPERTY, ConfigDataNotFoundAction.class)
                .orElse(ConfigDataNotFoundAction.FAIL);
        ConfigImport imported = ConfigImports.of(context.getBootstrapContext())
                .byRoot()
                .computeIfAbsent(root, _ -> new ConfigImport(root, profiles.getAccepted()));
        if (!location.isOptional() && ifMissing == ConfigDataNotFoundAction.FAIL) {
            imported.isRequired = true;
        }
        return List.of(imported);
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, ConfigImport imported) {
        return imported.toConfigData();
    }
}
