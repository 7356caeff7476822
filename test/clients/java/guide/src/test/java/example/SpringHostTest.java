package example;

import grovekeeper.junit.GroveExtension;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.SpringApplication;

/** Runs the guide's Spring application while the znode /running exists. test/clients/java-package.test.ts owns that znode. */
class SpringHostTest {
    @RegisterExtension
    static final GroveExtension grove = new GroveExtension();

    @Test
    @Timeout(180)
    void runsTheApplication() throws Exception {
        try (var client = CuratorFrameworkFactory.newClient(grove.connectString(), new RetryOneTime(100))) {
            client.start();
            System.out.println("gRPC endpoints: " + String.join(",", grove.endpoints()));
            awaitRunning(client, true);
            var application = SpringApplication.run(Reports.class,
                    "--spring.cloud.zookeeper.connect-string=" + grove.connectString(),
                    "--spring.cloud.zookeeper.discovery.instance-host=127.0.0.1",
                    "--server.address=127.0.0.1",
                    "--server.port=0");
            try (application) {
                awaitRunning(client, false);
            }
        }
    }

    private static void awaitRunning(CuratorFramework client, boolean expected) throws Exception {
        while ((client.checkExists().forPath("/running") != null) != expected) {
            Thread.sleep(50);
        }
    }
}
