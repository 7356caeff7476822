package grovekeeper;

import static grovekeeper.Fixtures.assertMentions;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.junit.jupiter.api.Assertions.*;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroveBuilderTest {
    @TempDir
    Path directory;

    private static void assertRejected(String message, Executable call) {
        assertMentions(message, assertThrows(IllegalArgumentException.class, call));
    }

    private static List<String> credentialsOf(Settings settings) {
        return settings.credentials().stream()
                .flatMap(source -> source.lines().get().lines())
                .filter(line -> !line.isEmpty())
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        GROVE_ENDPOINTS  | host              | use host:port
        GROVE_ENDPOINTS  | a:1 b:2           | commas between
        GROVE_ENDPOINTS  | a..b:1            | use host:port
        GROVE_ENDPOINTS  | unix:/run/grove   | use host:port
        GROVE_ENDPOINTS  | ann:secret@a:1    | "...@a:1"
        GROVE_AUTH       | password:a:b c    | use GROVE_AUTH_FILE
        GROVE_AUTH       | password:a:\uFFFD | LC_ALL
        GROVE_AUTH_FILE  | pom.xml           | a line of GROVE_AUTH_FILE: pom.xml
        GROVE_AUTH_FILE  | password:a:b      | content of a file
        GROVE_TLS_CA     | src               | it is a directory
        GROVE_TLS_CA     | classpath:ca.pem  | not expanded
        GROVE_TLS_SERVER_NAME | https://a    | one host name
        GROVE_TLS_SERVER_NAME | grove_1      | underscore
        GROVE_ENDPOINTS  | host:65536        | use host:port
        GROVE_ENDPOINTS  | http://host:7411  | use host:port
        GROVE_ENDPOINTS  | ,                 | empty
        GROVE_ENDPOINTS  | a:1/one,b:1/two   | conflict
        GROVE_CHROOT     | app               | invalid chroot
        GROVE_CHROOT     | /app/             | invalid chroot
        GROVE_CHROOT     | /app/..           | invalid chroot
        GROVE_CLUSTER_ID | production        | grove status
        GROVE_AUTH       | ann:secret        | password:USER:PASSWORD
        GROVE_AUTH_FILE  | missing-file      | GROVE_AUTH_FILE: cannot read
        GROVE_TOKEN_FILE | missing-file      | GROVE_TOKEN_FILE: cannot read
        GROVE_TLS_CA     | pom.xml           | use PEM certificates
        GROVE_TLS_CERT   | pom.xml           | together
        """)
    void rejectsAnInvalidVariable(String name, String value, String message) {
        assertRejected(message, new GroveBuilder(Map.of(name, value))::settings);
    }

    @Test
    void rejectsInvalidArguments() {
        var builder = new GroveBuilder(Map.of());
        assertRejected("sessionTimeout", () -> builder.sessionTimeout(Duration.ZERO));
        assertRejected("retryTimeout", () -> builder.retryTimeout(Duration.ofSeconds(-1)));
        assertRejected("an endpoint is null", () -> builder.endpoints((String) null));
        assertRejected("tlsCa: cannot read", new GroveBuilder(Map.of()).tlsCa(Path.of("missing"))::settings);
        assertRejected("without a colon", () -> builder.password("a:b", "secret"));
        assertRejected("empty or malformed", () -> builder.password("ann", ""));
        assertRejected("empty or malformed", () -> builder.token("two words"));
    }

    @Test
    void normalizesEndpoints() {
        assertEquals(
                List.of("[fe80::1%eth0]:1", "xn--bcher-kva.example:1", "a_1:7411"),
                Endpoints.parse("[fe80::1%eth0]:1/app,bücher.example:1,a_1:07411")
                        .addresses());
    }

    @Test
    void readsTheEnvironmentOnlyWithoutEndpoints() {
        var environment = Map.of(
                "GROVE_ENDPOINTS",
                " 'a:1, [::1]:2/app' ",
                "GROVE_CLIENT_NAME",
                "one",
                "GROVE_AUTH",
                "digest:a:b bearer:c");
        Settings implicit = new GroveBuilder(environment).clientName("two").settings();
        assertEquals(List.of("a:1", "[::1]:2"), implicit.endpoints());
        assertEquals("/app", implicit.chroot().root());
        assertEquals("two", implicit.clientName());
        assertEquals(List.of("digest:a:b", "bearer:c"), credentialsOf(implicit));
        assertEquals(
                List.of("bearer:d"),
                credentialsOf(new GroveBuilder(environment).token("d").settings()));

        Settings explicit = new GroveBuilder(environment).endpoints("b:3").settings();
        assertEquals("", explicit.chroot().root());
        assertEquals(List.of(), credentialsOf(explicit));
        assertEquals(
                3,
                new GroveBuilder(Map.of("GROVE_ENDPOINTS", ""))
                        .settings()
                        .endpoints()
                        .size());
    }

    @Test
    void readsFilesFromAnyEditorLikeCleanOnes() throws IOException {
        Path auth =
                Files.writeString(directory.resolve("auth"), "\uFEFFpassword:ann:pä ss \r\n\r\n\"digest:bo:x\"\r\n");
        Path token = Files.writeString(directory.resolve("token"), "\uFEFF\"abc\"\r\n");
        var builder =
                new GroveBuilder(Map.of("GROVE_AUTH_FILE", auth.toString(), "GROVE_TOKEN_FILE", token.toString()));
        assertEquals(List.of("password:ann:pä ss", "digest:bo:x", "bearer:abc"), credentialsOf(builder.settings()));
        Files.writeString(token, "abc", UTF_16LE);
        assertRejected("save it as UTF-8", builder::settings);
        Files.writeString(token, "\n");
        assertRejected("is empty", builder::settings);
    }
}
