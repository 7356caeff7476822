package grovekeeper.spring;

import static grovekeeper.spring.Applications.*;
import static org.assertj.core.api.Assertions.*;

import grovekeeper.ConnectionState;
import grovekeeper.GroveClient;
import grovekeeper.junit.GroveExtension;
import grovekeeper.junit.GroveOptions;
import grovekeeper.junit.GroveReplica;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;

class ClientTest {
    @RegisterExtension
    static final GroveExtension grove = new GroveExtension();

    /** Spring does not know that this bean depends on the client. */
    static class LateUser implements DisposableBean {
        GroveClient client;

        @Override
        public void destroy() throws InterruptedException {
            put(client, "/farewell", "bye");
        }
    }

    @Test
    void closesTheClientAfterABeanThatLookedItUp() throws Exception {
        GroveClient client;
        try (var context = application(LateUser.class).run(endpoints(grove), "--grove.chroot=/app")) {
            client = context.getBean(GroveClient.class);
            context.getBean(LateUser.class).client = client;
        }
        assertThat(client.connectionState()).isEqualTo(ConnectionState.CLOSED);
        try (var observer = GroveClient.connect(grove.endpoints().get(0))) {
            assertThat(observer.get("/app/farewell").text()).isEqualTo("bye");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--grove.sesion-timeout=5s, grove.sesion-timeout",
        "--grove.user=ann, set grove.user and grove.password together",
        "--grove.tls.key=key.pem, set grove.tls.cert and grove.tls.key together",
        "--grove.tls.ca=/missing/ca.pem, /missing/ca.pem",
        "--grove.cluster-id=production, invalid cluster ID"
    })
    void namesAMistakeAtStartup(String argument, String message) {
        for (String user : new String[] {"--grove.election=/election", "--spring.config.import=optional:grove:/app"}) {
            assertThatThrownBy(() -> application().run(endpoints(grove), argument, user))
                    .hasStackTraceContaining(message);
        }
    }

    @Test
    void reportsAnOutageInHealthAndRetries() throws Exception {
        var replica = GroveReplica.start(new GroveOptions());
        try (var context =
                application().run("--grove.endpoints=" + replica.endpoints().get(0))) {
            var meters = new SimpleMeterRegistry();
            context.getBean(GroveMetrics.class).bindTo(meters);
            var client = context.getBean(GroveClient.class);
            var indicator = context.getBean(HealthIndicator.class);
            assertThat(indicator.health().getStatus()).isEqualTo(Status.UP);
            replica.close();
            until(() -> indicator.health().getStatus().equals(Status.DOWN));
            assertThatThrownBy(() -> client.withTimeout(Duration.ofSeconds(1)).exists("/"))
                    .hasMessageContaining("TIMEOUT");
            assertThat(meters.get("grove.calls")
                            .tags("method", "Exists", "outcome", "TIMEOUT")
                            .timer()
                            .count())
                    .isEqualTo(1);
            assertThat(meters.get("grove.retries").counter().count()).isPositive();
        } finally {
            replica.close();
        }
    }
}
