package grovekeeper.spring;

import static grovekeeper.spring.Applications.until;
import static java.util.concurrent.CompletableFuture.runAsync;
import static java.util.concurrent.CompletableFuture.supplyAsync;
import static org.assertj.core.api.Assertions.*;

import grovekeeper.GroveClient;
import grovekeeper.GroveException;
import grovekeeper.junit.GroveExtension;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.ActiveProfiles;

/** The profile has the credentials of another cluster, which the extension must override. */
@SpringBootTest(classes = LockRegistryTest.Application.class)
@ActiveProfiles("production")
@ExtendWith(GroveExtension.class)
@SuppressWarnings("LockNotBeforeTry") // The tests check each unlock.
class LockRegistryTest {
    @EnableAutoConfiguration
    static class Application {}

    @Autowired
    GroveLockRegistry registry;

    @Autowired
    GroveClient client;

    @Autowired
    MeterRegistry meters;

    @AfterEach
    void remembersNoReleasedLock() {
        assertThat(registry.holds).isEmpty();
    }

    @Test
    void isReentrantAndBelongsToOneThread() throws Exception {
        registry.obtain("job").lock();
        assertThat(registry.obtain("job").tryLock(0, TimeUnit.SECONDS)).isTrue();
        registry.obtain("job").unlock();
        assertThat(supplyAsync(() -> registry.obtain("job").tryLock()).get()).isFalse();
        assertThatThrownBy(() -> runAsync(() -> registry.obtain("job").unlock()).get())
                .hasCauseInstanceOf(IllegalMonitorStateException.class);
        assertThat(client.tryLock("/locks/job", Duration.ZERO)).isEmpty();
        registry.obtain("job").unlock();
        client.tryLock("/locks/job", Duration.ZERO).orElseThrow().close();
    }

    @Test
    void reportsALoss() throws Exception {
        var lock = registry.obtain("lost");
        lock.lock();
        client.delete(lock.held().node());
        lock.held().whenLost().toCompletableFuture().get();
        assertThatThrownBy(lock::tryLock).hasMessageContaining("/locks/lost was lost");
        assertThatThrownBy(lock::unlock).isInstanceOf(GroveException.LockLost.class);
        assertThat(registry.executeLocked("lost", () -> lock.held().isHeld())).isTrue();
        until(() -> meters.get("grove.locks.lost").counter().count() == 1);
    }

    @Test
    void onlyTheInterruptibleMethodsReactToAnInterrupt() {
        var lock = registry.obtain("interrupt");
        Thread.currentThread().interrupt();
        lock.lock();
        lock.unlock();
        assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
    }

    @ParameterizedTest
    @CsvSource({"a/b, a%2Fb", "a%2Fb, a%252Fb", ".., %2E%2E", "order-1.2, order-1.2"})
    void encodesTheKey(String key, String name) throws Exception {
        assertThat(registry.executeLocked(key, () -> registry.obtain(key).held().node()))
                .startsWith("/locks/" + name + "/");
    }

    @Test
    void refusesAKeyThatDiffersBetweenProcesses() {
        assertThatThrownBy(() -> registry.obtain(new Object())).hasMessageContaining("use a string");
    }

    @Test
    void appearsInActuator(@Autowired HealthEndpoint health) throws Exception {
        long waits = meters.get("grove.locks.wait").timer().count();
        assertThat(registry.executeLocked(
                        "meters", () -> meters.get("grove.locks.held").gauge().value()))
                .isEqualTo(1);
        assertThat(meters.get("grove.locks.held").gauge().value()).isZero();
        assertThat(meters.get("grove.locks.wait").timer().count()).isEqualTo(waits + 1);
        assertThat(health.healthForPath("grove").getStatus()).isEqualTo(Status.UP);
    }
}
