package grovekeeper.spring;

import static org.springframework.util.StringUtils.hasText;

import grovekeeper.GroveBuilder;
import grovekeeper.GroveClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.PropertyMapper;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.core.env.Environment;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;

/**
 * The {@code grove.*} properties. An empty setting of the connection counts as unset, and an unknown name is an error.
 *
 * @param enabled Whether to use a cluster. If false, imports are empty, and there is no client.
 * @param endpoints Replicas as host:port, or one address for all. Default: the local cluster.
 * @param chroot Znode that the application sees as its root.
 * @param clusterId UUID of the expected cluster.
 * @param clientName Name that operators see. Default: host, program and process ID.
 * @param user User of the access policy.
 * @param password Password of the user.
 * @param token Bearer token.
 * @param tokenFile File with a bearer token, which may be replaced at any time.
 * @param tls TLS settings.
 * @param sessionTimeout Time after which the locks of a crashed application are released. Default: 10s.
 * @param retryTimeout How long a call is retried. Default: 30s.
 * @param connectTimeout How long the startup waits for the cluster. Default: the retry timeout.
 * @param election Path of the election that the application joins.
 * @param lockRoot Parent znode of the lock registry's locks.
 */
@ConfigurationProperties(prefix = "grove", ignoreUnknownFields = false)
public record GroveProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue List<String> endpoints,
        String chroot,
        String clusterId,
        String clientName,
        String user,
        String password,
        String token,
        String tokenFile,
        @DefaultValue Tls tls,
        Duration sessionTimeout,
        Duration retryTimeout,
        Duration connectTimeout,
        String election,
        @DefaultValue("/locks") String lockRoot) {

    /**
     * The TLS settings. Each of them enables TLS.
     *
     * @param enabled Whether to use TLS with the JVM's trust store.
     * @param ca PEM bundle for verifying replicas.
     * @param cert PEM file of the client certificate.
     * @param key PEM file of the client certificate's key.
     * @param serverName Name to verify in the replicas' certificates.
     */
    public record Tls(boolean enabled, String ca, String cert, String key, String serverName) {}

    /** Binds the properties before the application context exists, as strictly as the context does. */
    static GroveProperties of(Environment environment) {
        var strict = new NoUnboundElementsBindHandler(BindHandler.DEFAULT, new UnboundElementsSourceFilter());
        return Binder.get(environment).bindOrCreate("grove", Bindable.of(GroveProperties.class), strict);
    }

    /** Returns a builder with these settings, for an application that declares its own client. */
    public GroveBuilder toBuilder() {
        Assert.isTrue(hasText(user) == hasText(password), "set grove.user and grove.password together");
        Assert.isTrue(hasText(tls.cert) == hasText(tls.key), "set grove.tls.cert and grove.tls.key together");
        GroveBuilder builder = GroveClient.builder();
        // Spring also binds GROVE_ENDPOINTS. If it were passed on, the builder would ignore GROVE_AUTH and its like.
        String list = String.join(",", endpoints);
        if (hasText(list) && !list.equals(StringUtils.trimAllWhitespace(System.getenv("GROVE_ENDPOINTS")))) {
            builder.endpoints(list);
        }
        PropertyMapper map = PropertyMapper.get();
        map.from(chroot).whenHasText().to(builder::chroot);
        map.from(clusterId).whenHasText().to(builder::clusterId);
        map.from(clientName).whenHasText().to(builder::clientName);
        map.from(user).whenHasText().to(name -> builder.password(name, password));
        map.from(token).whenHasText().to(builder::token);
        map.from(tokenFile).whenHasText().as(Path::of).to(builder::tokenFile);
        map.from(tls.enabled).whenTrue().toCall(builder::tls);
        map.from(tls.ca).whenHasText().as(Path::of).to(builder::tlsCa);
        map.from(tls.cert).whenHasText().to(cert -> builder.tlsCertificate(Path.of(cert), Path.of(tls.key)));
        map.from(tls.serverName).whenHasText().to(builder::tlsServerName);
        map.from(sessionTimeout).to(builder::sessionTimeout);
        map.from(retryTimeout).to(builder::retryTimeout);
        map.from(connectTimeout).to(builder::connectTimeout);
        return builder;
    }

    /** Omits the credentials. */
    @Override
    public String toString() {
        return "GroveProperties" + endpoints;
    }
}
