package grovekeeper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import com.google.protobuf.ByteString;
import grove.v1.Coordination.CallOptions;
import grovekeeper.GroveException.Code;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Keeps the credentials that calls send. Their sources run on a worker thread, so a slow one cannot cost a lock. */
final class Credentials {
    /** How long a token is used before its source is asked again. */
    private static final Duration TOKEN_REUSE = Duration.ofSeconds(5);

    /**
     * Supplies lines of the form SCHEME:SECRET. A source that does not expire is asked again only after a rejection, so a
     * password file can be updated before the cluster is.
     */
    record Source(Supplier<String> lines, boolean isRenewable, boolean expires) {}

    /** The text of each source, as options, and as a header for the requests that have no options. */
    record Login(List<String> texts, CallOptions options, String authorization, Moment fetched) {}

    private final List<Source> sources;
    private final Lifecycle lifecycle;
    private final AtomicReference<CompletableFuture<Login>> fetching = new AtomicReference<>();
    private final boolean expires;
    private volatile Login latest = encode(List.of());

    Credentials(List<Source> sources, Lifecycle lifecycle) {
        this.sources = sources;
        this.lifecycle = lifecycle;
        expires = sources.stream().anyMatch(Source::expires);
    }

    boolean isRenewable() {
        return sources.stream().anyMatch(Source::isRenewable);
    }

    Login latest() {
        return latest;
    }

    /** Returns the credentials for a call. If a new token is not available at once, the old one may still be valid. */
    Login current(Deadline deadline) throws InterruptedException {
        if (latest.texts.size() < sources.size()) {
            return renew(deadline);
        }
        if (expires && latest.fetched.plusMillis(TOKEN_REUSE.toMillis()).hasPassed()) {
            Login old = latest;
            latest = new Login(old.texts, old.options, old.authorization, Moment.now());
            try {
                fetch(false).get(deadline.slice(Deadline.TICK), NANOSECONDS);
            } catch (ExecutionException | TimeoutException e) {
                Lifecycle.LOG.warn("Using the previous token, because no new one is available: {}", e.toString());
            }
        }
        return latest;
    }

    /** Returns true if the sources have other credentials than those that were rejected. */
    boolean replace(Login rejected, Deadline deadline) throws InterruptedException {
        return isRenewable() && !renew(deadline).texts.equals(rejected.texts);
    }

    /** Asks all sources again. */
    private Login renew(Deadline deadline) throws InterruptedException {
        return deadline.await(fetch(true));
    }

    private CompletableFuture<Login> fetch(boolean all) {
        var running = fetching.get();
        if (running == null || running.isDone()) {
            var started = new CompletableFuture<Login>();
            if (fetching.compareAndSet(running, started)) {
                started.completeAsync(() -> read(all), lifecycle.workers);
            }
        }
        return fetching.get();
    }

    private Login read(boolean all) {
        List<String> texts = new ArrayList<>();
        try {
            for (Source source : sources) {
                texts.add(all || source.expires ? source.lines.get() : latest.texts.get(texts.size()));
            }
            latest = encode(texts);
            return latest;
        } catch (RuntimeException e) {
            throw (GroveException) GroveException.of(Code.AUTHFAILED, "", "cannot get the credentials: " + e)
                    .initCause(e);
        }
    }

    /** The messages omit the line, which is a secret. */
    static String check(String origin, String line) {
        if (line.matches("(?s)bearer:(password|digest|bearer):.*")) {
            throw new IllegalArgumentException(
                    "the token is a credential of the form SCHEME:SECRET; pass its file as GROVE_AUTH_FILE, or use password or digest");
        }
        if (line.matches("(?s)password:[^:]+:.+|digest:[^:]+:.*|bearer:[!-~]+")) {
            return line;
        }
        String remedy = "use password:USER:PASSWORD, digest:USER:PASSWORD or bearer:TOKEN";
        if (line.startsWith("bearer:")) {
            remedy = "pass only the token, without spaces or the word Bearer";
        } else if (line.matches("password:[^:]+:")) {
            remedy = "pass the user's password";
        } else if (origin.equals("GROVE_AUTH")) {
            remedy += ". Spaces separate credentials, so use GROVE_AUTH_FILE for a password that has spaces";
        }
        throw new IllegalArgumentException(origin + " is empty or malformed; " + remedy);
    }

    static Login encode(List<String> texts) {
        var options = CallOptions.newBuilder();
        String authorization = null;
        for (String line :
                String.join("\n", texts).lines().filter(each -> !each.isEmpty()).toList()) {
            check("a credential", line);
            String[] parts = line.split(":", 2);
            options.addCredentialsBuilder().setScheme(parts[0]).setCredential(ByteString.copyFromUtf8(parts[1]));
            authorization = switch (parts[0]) {
                case "bearer" -> "Bearer " + parts[1];
                case "password" -> "Basic " + Base64.getEncoder().encodeToString(parts[1].getBytes(UTF_8));
                default -> authorization;
            };
        }
        return new Login(texts, options.build(), authorization, Moment.now());
    }
}
