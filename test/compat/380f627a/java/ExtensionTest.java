import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import grovekeeper.junit.GroveExtension;
import grovekeeper.junit.GroveOptions;
import grovekeeper.junit.GroveReplica;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A test written for the JUnit extension of 0.6.0. Never edit it: it must keep compiling, and run unchanged. */
class ExtensionTest {
    @RegisterExtension
    static final GroveExtension grove = new GroveExtension();

    private static void check(String connectString, List<String> endpoints, String output) {
        assertTrue(connectString.matches("127\\.0\\.0\\.1:\\d+"), connectString);
        assertEquals(1, endpoints.size());
        assertTrue(output.contains(endpoints.get(0)), output);
    }

    @Test
    void theExtensionRunsAReplica() {
        check(grove.connectString(), grove.endpoints(), grove.output());
    }

    @Test
    void aReplicaRunsWithoutTheExtension() {
        GroveOptions options =
                new GroveOptions().withCommand("grove").withSetting("sessions-max", 100).withStartTimeout(Duration.ofMinutes(2));
        try (GroveReplica replica = GroveReplica.start(options)) {
            check(replica.connectString(), replica.endpoints(), replica.output());
        }
    }

    @Test
    void invalidOptionsAreRejected() {
        assertThrows(IllegalArgumentException.class, () -> new GroveExtension(new GroveOptions().withSetting("--sessions-max", 1)));
    }
}
