package grovekeeper;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import grovekeeper.Credentials.Source;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Configures a {@link GroveClient}. Without {@link #endpoints}, the settings that you omit come from the {@code GROVE_*}
 * variables of the {@code grove} command. An invalid setting throws {@link IllegalArgumentException}.
 */
public final class GroveBuilder {
    private final Map<String, String> environment;
    /** The textual settings, by the names of their variables. */
    private final Map<String, String> values = new HashMap<>();
    /** The methods that have set them, for messages. */
    private final Map<String, String> methods = new HashMap<>();

    private final List<Source> credentials = new ArrayList<>();
    private Duration sessionTimeout = Duration.ofSeconds(10);
    private Duration retryTimeout = Duration.ofSeconds(30);
    private Duration connectTimeout;
    private Consumer<SessionState> stateListener;
    private ClientObserver observer = new ClientObserver() {};

    GroveBuilder(Map<String, String> environment) {
        this.environment = environment;
        try {
            Class.forName("org.slf4j.LoggerFactory", false, GroveBuilder.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("SLF4J is missing; add org.slf4j:slf4j-api to the class path", e);
        }
    }

    /** Sets the replicas as {@code host:port}, or one address for all. Accepts {@code a:7411,b:7411/chroot} too. */
    public GroveBuilder endpoints(String... endpoints) {
        check(Arrays.stream(endpoints).noneMatch(Objects::isNull), "an endpoint is null; pass host:port");
        return set("GROVE_ENDPOINTS", "endpoints", String.join(",", endpoints));
    }

    /** Sets the znode that the client sees as its root. {@link CreateOption#PARENTS} and the recipes create it. */
    public GroveBuilder chroot(String path) {
        return set("GROVE_CHROOT", "chroot", path);
    }

    /** Sets the UUID of the expected cluster. Default: the cluster that the client reaches first. */
    public GroveBuilder clusterId(String id) {
        return set("GROVE_CLUSTER_ID", "clusterId", id);
    }

    /** Sets the name that operators see, for example in {@code grove holders}. Default: {@code HOST/PROGRAM[PID]}. */
    public GroveBuilder clientName(String name) {
        return set("GROVE_CLIENT_NAME", "clientName", name);
    }

    /** Enables TLS with the JVM's trust store. The other TLS settings imply TLS. Default: plaintext. */
    public GroveBuilder tls() {
        return set("GROVE_TLS_", "tls", "");
    }

    /** Sets the PEM bundle for verifying replicas. TLS files are read again for each connection. */
    public GroveBuilder tlsCa(Path file) {
        return set("GROVE_TLS_CA", "tlsCa", file);
    }

    /** Sets the PEM files of the client certificate and its unencrypted key, for mutual TLS. One file can have both. */
    public GroveBuilder tlsCertificate(Path certificate, Path key) {
        return set("GROVE_TLS_CERT", "tlsCertificate", certificate)
                .set("GROVE_TLS_KEY", "the key of tlsCertificate", key);
    }

    /** Sets the name to verify in the replicas' certificates. Default: the endpoint's host. */
    public GroveBuilder tlsServerName(String name) {
        return set("GROVE_TLS_SERVER_NAME", "tlsServerName", name);
    }

    /** Authenticates as a user of the access policy. */
    public GroveBuilder password(String user, String password) {
        return add(fixed("the password", prefix("password", user) + required(password, "password")));
    }

    /** Authenticates as a user. The client calls {@code password} again after the cluster has rejected its result. */
    public GroveBuilder password(String user, Supplier<String> password) {
        String prefix = prefix("password", user);
        return add(new Source(() -> prefix + Objects.toString(password.get(), ""), true, false));
    }

    /** Authenticates for ACLs of ZooKeeper's scheme {@code digest}. */
    public GroveBuilder digest(String user, String password) {
        return add(fixed("the password", prefix("digest", user) + required(password, "password")));
    }

    /** Authenticates with a fixed bearer token. */
    public GroveBuilder token(String token) {
        return add(fixed("the token", "bearer:" + TextFiles.unquote(required(token, "token"))));
    }

    /** Authenticates with a bearer token. While in use, the client calls {@code token} every 5 s, and after a rejection. */
    public GroveBuilder token(Supplier<String> token) {
        return add(tokenSource(token));
    }

    /** Authenticates with the bearer token in a file, which may be replaced at any time. */
    public GroveBuilder tokenFile(Path file) {
        return add(tokenSource(
                TextFiles.open("tokenFile", required(file, "tokenFile")).text()));
    }

    /** Sets the time after which the locks and ephemeral znodes of a crashed client are released. Default: 10 s. */
    public GroveBuilder sessionTimeout(Duration timeout) {
        sessionTimeout = checked("sessionTimeout", timeout);
        return this;
    }

    /** Sets how long a call is retried. The limit is extended while a slow link delays the response. Default: 30 s. */
    public GroveBuilder retryTimeout(Duration timeout) {
        retryTimeout = checked("retryTimeout", timeout);
        return this;
    }

    /** Sets how long {@link #connect} tries. Default: the retry timeout. */
    public GroveBuilder connectTimeout(Duration timeout) {
        connectTimeout = checked("connectTimeout", timeout);
        return this;
    }

    /** Keeps the client's session open, and reports its states in order, on a thread of the library. */
    public GroveBuilder stateListener(Consumer<SessionState> listener) {
        stateListener = requireNonNull(listener, "listener");
        return this;
    }

    /** Sets the receiver of the client's measurements, for metrics. */
    public GroveBuilder observer(ClientObserver observer) {
        this.observer = requireNonNull(observer, "observer");
        return this;
    }

    /** Connects, and verifies the credentials and the cluster ID. */
    public GroveClient connect() throws InterruptedException {
        return GroveClient.open(
                settings(), connectTimeout == null ? retryTimeout : connectTimeout, stateListener, observer);
    }

    Settings settings() {
        Map<String, String> all = new HashMap<>();
        if (!values.containsKey("GROVE_ENDPOINTS")) {
            environment.forEach((name, value) -> all.put(name, TextFiles.unquote(value)));
            all.values().removeIf(String::isEmpty);
            all.forEach((name, value) -> check(
                    !name.startsWith("GROVE_") || value.indexOf('\uFFFD') < 0,
                    "Java cannot decode " + name + " in this locale; set LC_ALL=C.UTF-8"));
        }
        all.putAll(values);
        Set<String> roots = new TreeSet<>(Set.of(all.getOrDefault("GROVE_CHROOT", "")));
        String list = all.getOrDefault("GROVE_ENDPOINTS", "127.0.0.1:7411,127.0.0.1:7412,127.0.0.1:7413");
        var parsed = Endpoints.parse(list);
        List<String> endpoints = parsed.addresses();
        roots.addAll(parsed.chroots());
        roots.removeAll(Set.of("", "/"));
        check(
                roots.size() <= 1,
                "the chroots " + roots + " conflict; set only one in chroot, GROVE_CHROOT and the endpoints");
        String root = String.join("", roots);
        check(
                root.matches("(/(?!\\.\\.?(/|$))[^/\\p{Cc}]+)*"),
                "invalid chroot \"" + root + "\"; use an absolute path such as /app, without a final /");
        String id = all.getOrDefault("GROVE_CLUSTER_ID", "").toLowerCase(Locale.ROOT);
        check(
                id.matches("|\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}"),
                "invalid cluster ID \"" + id + "\"; use the UUID that `grove status` shows");
        String name = all.containsKey("GROVE_CLIENT_NAME") ? all.get("GROVE_CLIENT_NAME") : defaultName();
        name = name.codePoints().limit(128).mapToObj(Character::toString).collect(joining());
        List<Source> sources = credentials.isEmpty() ? credentialsOf(all) : List.copyOf(credentials);
        return new Settings(
                endpoints, new Chroot(root), id, name, tlsOf(all, endpoints), sources, sessionTimeout, retryTimeout);
    }

    private Tls tlsOf(Map<String, String> all, List<String> endpoints) {
        if (Stream.of("", "CA", "CERT", "KEY", "SERVER_NAME").noneMatch(name -> all.containsKey("GROVE_TLS_" + name))) {
            return null;
        }
        check(
                all.containsKey("GROVE_TLS_CERT") == all.containsKey("GROVE_TLS_KEY"),
                "set GROVE_TLS_CERT and GROVE_TLS_KEY together");
        String serverName = all.getOrDefault("GROVE_TLS_SERVER_NAME", "");
        check(
                serverName.matches("[\\w.-]*(:\\d+)?|\\[?[\\p{XDigit}:.]+]?"),
                "invalid TLS server name \"" + serverName + "\"; use one host name that the certificate covers");
        var tls =
                new Tls(file(all, "GROVE_TLS_CA"), file(all, "GROVE_TLS_CERT"), file(all, "GROVE_TLS_KEY"), serverName);
        for (String endpoint : endpoints) {
            check(
                    !tls.authority(endpoint).contains("_"),
                    "Java cannot verify a certificate for " + tls.authority(endpoint)
                            + ", because of the underscore; set tlsServerName to another name of the certificate");
        }
        return tls;
    }

    private List<Source> credentialsOf(Map<String, String> all) {
        List<Source> sources = new ArrayList<>();
        if (all.containsKey("GROVE_AUTH")) {
            String text = all.get("GROVE_AUTH");
            String lines = checkEach("GROVE_AUTH", Stream.of(text.split("\\s+")));
            sources.add(new Source(() -> lines, false, false));
        }
        if (all.containsKey("GROVE_AUTH_FILE")) {
            var file = file(all, "GROVE_AUTH_FILE");
            Supplier<String> lines = () ->
                    checkEach("a line of " + file.label(), file.text().get().lines());
            Credentials.encode(List.of(lines.get()));
            sources.add(new Source(lines, true, false));
        }
        if (all.containsKey("GROVE_TOKEN_FILE")) {
            sources.add(tokenSource(file(all, "GROVE_TOKEN_FILE").text()));
        }
        return sources;
    }

    private static String checkEach(String origin, Stream<String> lines) {
        return lines.map(TextFiles::unquote)
                .filter(line -> !line.isEmpty())
                .map(line -> Credentials.check(origin, line))
                .collect(joining("\n"));
    }

    private TextFiles.Source file(Map<String, String> all, String name) {
        return all.containsKey(name) ? TextFiles.open(methods.getOrDefault(name, name), Path.of(all.get(name))) : null;
    }

    private static Source fixed(String origin, String line) {
        Credentials.check(origin, line);
        return new Source(() -> line, false, false);
    }

    private static <T> T required(T value, String name) {
        return requireNonNull(value, name + " is null; pass a value, or omit the setting");
    }

    private static String prefix(String scheme, String user) {
        check(required(user, "user").matches("[^:]+"), "invalid user \"" + user + "\"; use a name without a colon");
        return scheme + ":" + user + ":";
    }

    private static Source tokenSource(Supplier<String> token) {
        return new Source(() -> "bearer:" + TextFiles.unquote(Objects.toString(token.get(), "")), true, true);
    }

    private static String defaultName() {
        String host;
        try {
            // getLocalHost can wait for DNS.
            Path file = Path.of("/proc/sys/kernel/hostname");
            host = Files.exists(file)
                    ? Files.readAllLines(file).get(0)
                    : InetAddress.getLocalHost().getHostName();
        } catch (IOException e) {
            host = "unknown";
        }
        String program = System.getProperty("sun.java.command", "java")
                .replaceAll(" .*", "")
                .replaceAll(".*[/\\\\]", "");
        return String.format(
                Locale.ROOT,
                "%.64s/%.48s[%d]",
                host,
                program,
                ProcessHandle.current().pid());
    }

    private GroveBuilder set(String name, String method, Object value) {
        values.put(name, required(value, method).toString());
        methods.put(name, method);
        return this;
    }

    private GroveBuilder add(Source source) {
        credentials.add(source);
        return this;
    }

    private static Duration checked(String name, Duration timeout) {
        check(
                required(timeout, name).compareTo(Duration.ofMillis(1)) >= 0 && timeout.toDays() < 24,
                name + " is " + timeout + "; use 1 ms to 24 days");
        return timeout;
    }

    private static void check(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
