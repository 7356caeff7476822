package grovekeeper.spring;

import static grovekeeper.spring.Applications.put;
import static org.assertj.core.api.Assertions.assertThat;

import grovekeeper.GroveClient;
import grovekeeper.junit.GroveExtension;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.SpringBootTest;

/** The subclasses have equal configurations, so Spring would give the second the context of the first. */
@SpringBootTest(classes = Applications.Minimal.class, properties = "spring.config.import=optional:grove:/config/app")
abstract class ExtensionTest {
    @RegisterExtension
    static final GroveExtension grove = new GroveExtension();

    @Autowired
    GroveClient client;

    @Test
    void connectsTheContextToANewReplica() throws Exception {
        client.create("/once", new byte[0]);
        try (var direct = GroveClient.connect(grove.endpoints().get(0))) {
            assertThat(direct.exists("/once")).isPresent();
        }
    }
}

class SeededExtensionTest extends ExtensionTest {
    @BeforeAll
    static void seed() throws Exception {
        try (var direct = GroveClient.connect(grove.endpoints().get(0))) {
            put(direct, "/config/app/title", "Sales");
        }
    }

    @Test
    void importsTheConfiguration(@Value("${title}") String title) {
        assertThat(title).isEqualTo("Sales");
    }

    @Nested
    class Inner {
        @Test
        void sharesTheContext(@Autowired GroveClient inner) {
            assertThat(inner).isSameAs(client);
        }
    }
}

/** With this lifecycle, Spring loads the context before JUnit calls the extension. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PerClassExtensionTest extends ExtensionTest {}
