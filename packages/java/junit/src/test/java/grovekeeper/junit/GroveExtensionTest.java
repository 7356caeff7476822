package grovekeeper.junit;

import static grovekeeper.junit.Probes.assertFails;
import static grovekeeper.junit.Probes.dataDirectory;
import static grovekeeper.junit.Probes.minimumSessionTimeout;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class GroveExtensionTest {
    @RegisterExtension
    static final GroveExtension shared =
            new GroveExtension(new GroveOptions().withSetting("session-timeout-min-ms", 1234));

    private static final Set<Path> perTestData = new HashSet<>();
    private static Path sharedData;

    @BeforeAll
    static void startsBeforeTheClass() {
        sharedData = dataDirectory(shared.output());
    }

    @AfterAll
    static void stopsOnlyThePerTestReplicasBeforeTheClassEnds() {
        assertEquals(sharedData, dataDirectory(shared.output()));
        assertTrue(Files.exists(sharedData));
        perTestData.forEach(data -> assertFalse(Files.exists(data)));
    }

    @Test
    void servesZooKeeperClientsWithTheGivenSettings() throws IOException {
        assertEquals(1234, minimumSessionTimeout(shared.connectString()));
    }

    @Test
    void reportsAMissingAnnotation() {
        assertFails("@RegisterExtension", new GroveExtension()::connectString);
    }

    @Nested
    class InAnInstanceField {
        @RegisterExtension
        final GroveExtension own = new GroveExtension();

        @RepeatedTest(2)
        void startsAReplicaForEachTest() {
            assertTrue(perTestData.add(dataDirectory(own.output())));
        }
    }
}
