package grovekeeper.spring;

import static grovekeeper.spring.Applications.*;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.*;

import grovekeeper.Acl;
import grovekeeper.GroveClient;
import grovekeeper.Op;
import grovekeeper.junit.GroveExtension;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ConfigurableApplicationContext;

class ConfigTest {
    @RegisterExtension
    static final GroveExtension grove = new GroveExtension();

    static GroveClient client;

    record Range(int min, int max) {}

    @BeforeAll
    static void connect() throws Exception {
        client = GroveClient.connect(grove.endpoints().get(0));
    }

    @AfterAll
    static void disconnect() {
        client.close();
    }

    static ConfigurableApplicationContext importing(String location) {
        return application().run(endpoints(grove), "--spring.config.import=" + location);
    }

    @Test
    void namesPropertiesByPathAndPrefersProfiles() throws Exception {
        put(client, "/names/db/url", "base");
        put(client, "/names/db.user", "ann");
        put(client, "/names,staging/db/url", "staging");
        // The endpoints are only in the file of the profile.
        try (var context = application()
                .profiles("staging")
                .run("--staging.endpoints=" + grove.endpoints().get(0), "--spring.config.import=grove:/names")) {
            assertThat(context.getEnvironment().getProperty("db.url")).isEqualTo("staging");
            assertThat(context.getEnvironment().getProperty("db.user")).isEqualTo("ann");
            assertThat(context.getEnvironment().getProperty("db")).isNull();

            var events = eventsOf(context, GroveConfigChangedEvent.class);
            client.deleteSubtree("/names,staging");
            assertThat(events.take().keys()).containsExactly("db.url");
            assertThat(context.getEnvironment().getProperty("db.url")).isEqualTo("base");
        }
    }

    @Test
    void appliesAMultiAtOnceAndKeepsValidValues() throws Exception {
        put(client, "/live/range/min", "1");
        put(client, "/live/range/max", "2");
        try (var context = importing("grove:/live")) {
            Supplier<Range> range = context.getBean(GroveConfig.class).bind("range", Range.class);
            var events = eventsOf(context, GroveConfigChangedEvent.class);
            context.addApplicationListener(on(GroveConfigChangedEvent.class, event -> {
                throw new AssertionError("a failing listener must not end the updates");
            }));
            assertThat(range.get()).isEqualTo(new Range(1, 2));

            client.multi(
                    Op.set("/live/range/min", "3".getBytes(UTF_8), -1),
                    Op.set("/live/range/max", "4".getBytes(UTF_8), -1));
            assertThat(events.take().keys()).containsExactly("range.max", "range.min");
            assertThat(range.get()).isEqualTo(new Range(3, 4));

            put(client, "/live/range/max", "many");
            assertThat(events.take().keys()).containsExactly("range.max");
            assertThat(range.get()).isEqualTo(new Range(3, 4));

            client.delete("/live/range/max");
            assertThat(events.take().keys()).containsExactly("range.max");
            assertThat(range.get()).isEqualTo(new Range(3, 0));
        }
    }

    @Test
    void failsIfAZnodeOrAProfileIsUnreadable() throws Exception {
        put(client, "/sibling/title", "Sales");
        for (String path : List.of("/secret/db/password", "/sibling,default")) {
            put(client, path, "hidden");
            client.setAcl(path, List.of(new Acl("ip:192.0.2.1", Acl.ALL)), -1);
            assertThatThrownBy(() -> importing("grove:/" + path.split("[/,]", -1)[1]))
                    .hasMessageContainingAll("cannot read " + path, "need READ");
        }
    }

    @Test
    void requiresTheZnodeUnlessOptional() throws Exception {
        assertThatThrownBy(() -> importing("grove:/later")).hasMessageContaining("run `grove import DIRECTORY /later`");
        assertThatThrownBy(() -> importing("grove://host:7411")).hasMessageContaining("grove.endpoints");
        try (var context = importing("optional:grove:/later")) {
            var events = eventsOf(context, GroveConfigChangedEvent.class);
            put(client, "/later/title", "Sales");
            assertThat(events.take().keys()).containsExactly("title");
        }
    }

    @Test
    void startsWithoutTheClusterOnlyIfOptionalAndCatchesUp() throws Exception {
        put(client, "/outage/title", "Sales");
        var relays = Executors.newCachedThreadPool();
        // The replica seems frozen until this socket relays its connections.
        try (var server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String endpoints = "--grove.endpoints=127.0.0.1:" + server.getLocalPort();
            String timeout = "--grove.connect-timeout=1s";
            assertThatThrownBy(() -> application().run(endpoints, timeout, "--spring.config.import=grove:/outage"))
                    .hasMessageContaining("TIMEOUT");
            try (var context = application().run(endpoints, timeout, "--spring.config.import=optional:grove:/outage")) {
                assertThat(context.getEnvironment().getProperty("title")).isNull();
                assertThat(context.getBean(HealthIndicator.class).health().getStatus())
                        .isEqualTo(Status.UNKNOWN);
                var events = eventsOf(context, GroveConfigChangedEvent.class);
                int port = Integer.parseInt(grove.endpoints().get(0).replaceFirst(".*:", ""));
                relays.submit(() -> {
                    while (true) {
                        Socket near = server.accept();
                        var far = new Socket(server.getInetAddress(), port);
                        relays.submit(() -> copy(near, far));
                        relays.submit(() -> copy(far, near));
                    }
                });
                assertThat(events.take().keys()).containsExactly("title");
                assertThat(context.getEnvironment().getProperty("title")).isEqualTo("Sales");
            }
        } finally {
            relays.shutdown();
        }
    }

    private static long copy(Socket from, Socket to) throws IOException {
        try (to) {
            return from.getInputStream().transferTo(to.getOutputStream());
        }
    }
}
