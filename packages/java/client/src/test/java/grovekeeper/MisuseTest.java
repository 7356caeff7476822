package grovekeeper;

import static grovekeeper.Fixtures.*;
import static org.junit.jupiter.api.Assertions.*;

import grovekeeper.junit.GroveExtension;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Mistakes that must end in an error, instead of a wrong result or a hang. */
class MisuseTest {
    @RegisterExtension
    static final GroveExtension replica = new GroveExtension();

    @Test
    void aCacheRefusesPathsThatItCannotContainAndReportsItsClose() throws Exception {
        try (var grove = builder(replica.endpoints()).connect()) {
            var cache = grove.cache("/paths");
            for (String path : List.of("name", "/paths/name/", "/paths//name", "/pathsother", "/")) {
                assertThrows(IllegalArgumentException.class, () -> cache.get(path));
                assertThrows(IllegalArgumentException.class, () -> cache.children(path));
            }
            assertTrue(cache.get("/paths/name").isEmpty());
            cache.close();
            assertEquals(GroveException.Code.CLOSED, cache.error().orElseThrow().code());
        }
    }

    @Test
    void anAclNeverStoresAPlainPassword() {
        assertThrows(IllegalArgumentException.class, () -> new Acl("digest:bob:secret", Acl.ALL).encode());
    }

    @Test
    void syncWaitsForQueuedWrites() throws Exception {
        try (var grove = builder(replica.endpoints()).connect();
                var cache = grove.cache("/queued")) {
            for (int i = 0; i < 50; i++) {
                grove.async().put("/queued", bytes("" + i));
            }
            cache.sync();
            assertEquals("49", cache.get("/queued").orElseThrow().text());
        }
    }

    @Test
    void anUpdateCannotWaitForALaterCall() throws Exception {
        try (var grove = builder(replica.endpoints()).connect()) {
            var update = grove.async()
                    .update(
                            "/nested",
                            old -> grove.async().get("/").thenApply(Node::data).join());
            assertInstanceOf(
                    IllegalStateException.class,
                    assertThrows(CompletionException.class, update::join).getCause());
        }
    }

    @Test
    void nullDataAndACredentialAsATokenNameTheirRemedies() throws Exception {
        assertTrue(assertThrows(NullPointerException.class, () -> Op.create("/null", null))
                .getMessage()
                .contains("empty array"));
        var refusal = assertThrows(
                RuntimeException.class,
                () -> builder(replica.endpoints()).token("digest:ann:secret").connect());
        assertTrue(refusal.getMessage().contains("GROVE_AUTH_FILE"), refusal.getMessage());
    }
}
