package grovekeeper;

import static grovekeeper.Fixtures.*;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.*;

import grovekeeper.junit.GroveExtension;
import grovekeeper.junit.GroveOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** The readers keep the cores busy, while a short session needs timely renewals. */
@Isolated
class RateLimitTest {
    @RegisterExtension
    static final GroveExtension replica = new GroveExtension(new GroveOptions()
            .withSetting("identity-requests-max-per-second", 20)
            .withSetting("superuser-digest", "super:lK75jTNcA+U9vtVEw5vB51mj/w4="));

    @Test
    void theRateLimitNeitherCostsALockNorHidesItsDeletion() throws Exception {
        var readers = Executors.newCachedThreadPool();
        var builder = builder(replica.endpoints()).digest("ann", "secret").sessionTimeout(Duration.ofSeconds(4));
        // Any other client from this address would share the exhausted limit.
        try (var grove = builder.connect();
                var admin =
                        builder(replica.endpoints()).digest("super", "secret").connect()) {
            List<Lock> kept = List.of(grove.lock("/a"), grove.lock("/b"));
            Lock deleted = grove.lock("/c");
            for (int i = 0; i < 40; i++) {
                readers.submit(() -> {
                    while (true) {
                        grove.exists("/");
                    }
                });
            }
            eventually(deleted.claim.validUntil::hasPassed);
            admin.delete(deleted.node());
            deleted.whenLost().toCompletableFuture().get(20, SECONDS);
            kept.forEach(Lock::close);
            assertEquals(0, admin.exists("/a").map(Stat::numChildren).orElse(0));
        } finally {
            readers.shutdownNow();
        }
    }
}
