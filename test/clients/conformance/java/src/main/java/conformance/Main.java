package conformance;

import static conformance.Output.object;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import grovekeeper.GroveBuilder;
import grovekeeper.GroveClient;
import grovekeeper.Lock;
import grovekeeper.SessionState;
import grovekeeper.WorkQueue;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;

/** The conformance driver of the Java client. ../README.md specifies its protocol. */
public final class Main {
    /** The clients whose close has begun. */
    static final Set<Integer> CLOSED = ConcurrentHashMap.newKeySet();

    private static final Map<Integer, GroveClient> CLIENTS = new ConcurrentHashMap<>();
    private static final Map<Integer, Thread> RUNNING = new ConcurrentHashMap<>();

    private Main() {}

    public static void main(String[] args) throws IOException {
        if (args.length > 0) {
            holdUntilInterrupted(parse(args[1]), args[2]);
            return;
        }
        var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            Request request = parse(line);
            var thread = new Thread(() -> respond(request));
            thread.setDaemon(true);
            RUNNING.put(request.id(), thread);
            thread.start();
        }
        CLIENTS.values().forEach(GroveClient::close);
    }

    private static Request parse(String json) {
        return new Request(JsonParser.parseString(json).getAsJsonObject());
    }

    private static void respond(Request request) {
        try {
            Output.write("id", request.id(), "result", execute(request));
        } catch (Exception e) {
            Output.write("id", request.id(), "error", Output.error(e));
        } finally {
            RUNNING.remove(request.id());
        }
    }

    private static Object execute(Request request) throws Exception {
        GroveClient client = CLIENTS.get(request.number("client"));
        switch (request.text("op")) {
            case "connect" -> {
                GroveClient connected = builder(request).connect();
                CLIENTS.put(request.id(), connected);
                return object("clusterId", connected.clusterId().orElse(null));
            }
            case "close" -> {
                CLOSED.add(request.number("client"));
                client.close();
            }
            case "cancel" -> RUNNING.get(request.number("request")).interrupt();
            case "watch", "cache", "discover", "lock", "lead", "observeLeader", "register", "doubleBarrier" -> {
                return Handles.open(client, request);
            }
            case "queuePut" ->
                client.queue(request.path())
                        .put(
                                request.data(),
                                request.has("priority") ? request.number("priority") : WorkQueue.DEFAULT_PRIORITY,
                                request.duration("delayMs").orElse(Duration.ZERO));
            case "queueWork" -> Work.start(Handles.queue(client, request), request);
            case "stopWork" -> Work.stop(request);
            case "counterAdd" -> client.counter(request.path()).add(1);
            case "barrierCreate" -> client.barrier(request.path()).create();
            case "barrierRemove" -> client.barrier(request.path()).remove();
            case "barrierWait" -> {
                if (!client.barrier(request.path())
                        .await(request.duration("timeoutMs").orElse(Duration.ofDays(1)))) {
                    throw new Handles.Busy();
                }
            }
            case "queueTake" -> {
                return Handles.takeItem(client, request);
            }
            case "leader" -> {
                return object("leader", Handles.describe(client.leader(request.path())));
            }
            case "nestedLock" -> Handles.nestLocks(client, request);
            case "contend" -> {
                return Contention.run(client, request.path(), request.number("waiters"));
            }
            default -> {
                return request.has("handle") ? Handles.ask(request) : Tree.execute(client, request);
            }
        }
        return object();
    }

    private static GroveBuilder builder(Request request) {
        GroveBuilder builder = GroveClient.builder();
        if (!request.list("endpoints").isEmpty()) {
            builder.endpoints(request.list("endpoints").stream()
                    .map(JsonElement::getAsString)
                    .toArray(String[]::new));
        }
        request.optionalText("chroot").ifPresent(builder::chroot);
        request.optionalText("clusterId").ifPresent(builder::clusterId);
        request.optionalText("clientName").ifPresent(builder::clientName);
        request.optionalText("user").ifPresent(user -> builder.password(user, request.text("password")));
        request.optionalText("token").ifPresent(builder::token);
        request.duration("sessionTimeoutMs").ifPresent(builder::sessionTimeout);
        request.duration("retryTimeoutMs").ifPresent(builder::retryTimeout);
        request.duration("connectTimeoutMs").ifPresent(builder::connectTimeout);
        if (request.has("tls")) {
            Request tls = request.object("tls");
            builder.tlsCa(Path.of(tls.text("caFile")));
            tls.optionalText("certFile")
                    .ifPresent(file -> builder.tlsCertificate(Path.of(file), Path.of(tls.text("keyFile"))));
            tls.optionalText("serverName").ifPresent(builder::tlsServerName);
        }
        return builder.stateListener(state -> {
            if (request.flag("states")) {
                Output.write("handle", request.id(), "event", "state", "state", state);
            }
            if (state == SessionState.EXPIRED) {
                Output.write("handle", request.id(), "event", "sessionLost");
            }
        });
    }

    /** The JVM handles Ctrl-C by running its shutdown hooks, and then exits with code 130. */
    private static void holdUntilInterrupted(Request options, String path) {
        Thread main = Thread.currentThread();
        var cleanedUp = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            main.interrupt();
            try {
                cleanedUp.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }));
        try (GroveClient client = builder(options).connect();
                Lock lock = client.lock(path)) {
            Output.write("event", "held", "token", lock.token());
            Thread.sleep(Long.MAX_VALUE);
        } catch (InterruptedException e) {
            Output.write("event", "interrupted");
        } finally {
            cleanedUp.countDown();
        }
    }
}
