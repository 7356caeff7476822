package shop;

import static org.assertj.core.api.Assertions.assertThat;

import grovekeeper.GroveClient;
import grovekeeper.junit.GroveExtension;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The build has run the AOT step with a mandatory import, and without a cluster. */
class AotIT {
    @RegisterExtension
    static final GroveExtension grove = new GroveExtension();

    @Test
    void theProcessedJarReadsAndFollowsItsImport(@TempDir Path directory) throws Exception {
        String endpoint = grove.endpoints().getFirst();
        Path log = directory.resolve("shop.log");
        try (var client = GroveClient.connect(endpoint)) {
            RunningShop.put(client, "/config/shop/shop/title", "Sale");
            Process shop = new ProcessBuilder(
                            "java", "-Dspring.aot.enabled=true", "-jar", "target/shop.jar",
                            "--spring.cloud.refresh.enabled=false", "--logging.level.shop=info", "--grove.endpoints=" + endpoint)
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            try {
                while (shop.isAlive() && !Files.readString(log).contains("title: ")) {
                    Thread.sleep(10);
                }
                RunningShop.put(client, "/config/shop/shop/title", "closed");
                assertThat(shop.waitFor()).as(Files.readString(log)).isZero();
                assertThat(Files.readString(log)).containsSubsequence("Starting AOT-processed Shop", "title: Sale", "title: closed");
            } finally {
                shop.destroyForcibly();
            }
        }
    }
}
