package grovekeeper;

import static grovekeeper.Fixtures.*;
import static grovekeeper.SelfSigned.write;
import static org.junit.jupiter.api.Assertions.*;

import grovekeeper.GroveException.Code;
import grovekeeper.junit.GroveOptions;
import grovekeeper.junit.GroveReplica;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class SecurityTest {
    @TempDir
    static Path directory;

    private static SelfSigned first;
    private static SelfSigned second;
    private static Path ca;
    private static GroveReplica replica;

    @BeforeAll
    static void startReplica() throws Exception {
        first = SelfSigned.generate(directory, "first", "EC");
        second = SelfSigned.generate(directory, "second", "RSA");
        ca = write(directory.resolve("ca"), first.certificate() + second.certificate());
        replica = GroveReplica.start(Issuer.trustedBy(new GroveOptions())
                .withSetting("client-tls-cert", write(directory.resolve("server-cert"), second.certificate()))
                .withSetting("client-tls-key", write(directory.resolve("server-key"), second.key()))
                .withSetting("client-tls-ca", ca));
    }

    @AfterAll
    static void stopReplica() {
        replica.close();
    }

    @Test
    void followsARenewalOfTheCertificateInEitherKeyFormat() throws Exception {
        Path certificate = write(directory.resolve("cert"), first.certificate());
        Path key = write(directory.resolve("key"), first.traditionalKey());
        try (var relay = new Relay(replica.endpoints());
                var grove = builder(relay.endpoints())
                        .tlsCa(ca)
                        .tlsCertificate(certificate, key)
                        .connect()) {
            assertTrue(grove.whoAmI().contains("x509:CN=first"));
            // Until the key is renewed too, the previous pair stays in use.
            write(certificate, second.certificate());
            relay.disconnect();
            assertTrue(grove.whoAmI().contains("x509:CN=first"));
            write(key, second.traditionalKey());
            relay.disconnect();
            assertTrue(grove.whoAmI().contains("x509:CN=second"));
        }
    }

    @Test
    void aDigestCredentialOpensASessionInAClosedCluster() throws Exception {
        var options = new GroveOptions().withSetting("superuser-digest", "super:lK75jTNcA+U9vtVEw5vB51mj/w4=");
        try (var closed = GroveReplica.start(options);
                var grove =
                        builder(closed.endpoints()).digest("super", "secret").connect()) {
            grove.create(
                    "/zookeeper/access",
                    bytes(
                            "{\"anonymous\": false, \"users\": [], \"roles\": [{\"name\": \"admin\", \"members\": [\"x509:CN=a\"]}], \"rules\": []}"),
                    CreateOption.acl(List.of(new Acl("role:admin", Acl.ALL))));
            assertThrows(GroveException.class, () -> builder(closed.endpoints()).connect());
            try (var lock = grove.lock("/lock")) {
                assertTrue(lock.isHeld());
            }
        }
    }

    @Test
    void rejectsAKeyOfAnotherCertificate() throws Exception {
        var builder = builder(replica.endpoints())
                .tlsCertificate(
                        write(directory.resolve("other-cert"), first.certificate()),
                        write(directory.resolve("other-key"), second.key()));
        assertMentions("key that matches", assertThrows(IllegalArgumentException.class, builder::connect));
    }

    @Test
    void aWatchAndALockOutlastTheTokenWithWhichTheyStarted() throws Exception {
        var isFirst = new AtomicBoolean(true);
        var builder = builder(replica.endpoints())
                .tlsCa(ca)
                .token(() -> isFirst.getAndSet(false)
                        ? Issuer.token("ann", Duration.ofSeconds(3))
                        : Issuer.token("bo", Duration.ofMinutes(5)));
        try (var grove = builder.connect();
                var watch = grove.watch("/renewed");
                var lock = grove.lock("/renewed-lock")) {

            eventually(() -> grove.whoAmI().contains("oidc:bo"));
            grove.put("/renewed", bytes("new"));
            assertEquals("new", watch.take().node().orElseThrow().text());
            assertTrue(lock.isHeld());
        }
    }

    @Test
    void readsAReplacedTokenFile() throws Exception {
        Path file = Files.writeString(directory.resolve("token"), Issuer.token("ann", Duration.ofMinutes(5)));
        try (var grove = builder(replica.endpoints()).tlsCa(ca).tokenFile(file).connect()) {
            assertTrue(grove.whoAmI().contains("oidc:ann"));
            Files.writeString(file, Issuer.token("bo", Duration.ofMinutes(5)) + "\n");
            eventually(() -> grove.whoAmI().contains("oidc:bo"));
        }
    }

    @Test
    void reportsAFailingSourceOfCredentialsWithItsCause() {
        var cause = new IllegalStateException("the vault is sealed");
        var builder = builder(replica.endpoints()).tlsCa(ca).token(() -> {
            throw cause;
        });
        assertSame(cause, assertFails(Code.AUTHFAILED, builder::connect).getCause());
    }

    @Test
    void authenticatesForDigestAcls() throws Exception {
        try (var owner = builder(replica.endpoints())
                        .tlsCa(ca)
                        .digest("ann", "secret")
                        .connect();
                var other = builder(replica.endpoints()).tlsCa(ca).connect()) {
            owner.create("/private", bytes("a"), CreateOption.acl(List.of(new Acl("auth", Acl.ALL))));
            assertEquals("a", owner.get("/private").text());
            assertFails(Code.NOAUTH, () -> other.get("/private"));
        }
    }
}
