package conformance;

import static conformance.Output.object;

import grovekeeper.*;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** The operations that open long-lived objects, and the operations on those objects. */
final class Handles {
    private static final Map<Integer, AutoCloseable> OPEN = new ConcurrentHashMap<>();

    private Handles() {}

    static Object open(GroveClient client, Request request) throws InterruptedException {
        int id = request.id();
        String path = request.path();
        Znodes znodes = Tree.view(client, request);
        Optional<? extends AutoCloseable> opened = switch (request.text("op")) {
            case "watch" ->
                Optional.of(follow(znodes.watch(path, request.flag("recursive"), request.text("cursor")), request));
            case "cache" -> Optional.of(znodes.cache(path, (changed, node) -> reportChange(request, changed, node)));
            case "discover" -> Optional.of(client.discover(path));
            case "lead" -> Optional.of(client.elect(path, request.data(), leadership -> lead(request, leadership)));
            case "observeLeader" ->
                Optional.of(client.observeLeader(
                        path, leader -> Output.write("handle", id, "event", "leader", "leader", describe(leader))));
            case "register" -> Optional.of(client.register(path, request.data()));
            case "doubleBarrier" ->
                client.doubleBarrier(path, request.number("count"))
                        .tryEnter(request.duration("timeoutMs").orElse(Duration.ofDays(1)));
            default -> lock(client, request);
        };
        OPEN.put(id, opened.orElseThrow(Busy::new));
        if (opened.get() instanceof Lock lock) {
            lock.whenLost().thenRun(() -> Output.write("handle", id, "event", "lost"));
            return object("token", lock.token(), "znode", lock.node());
        }
        return object();
    }

    static Object takeItem(GroveClient client, Request request) throws Exception {
        var item = new HeldItem(queue(client, request), request);
        OPEN.put(request.id(), item);
        return item.take();
    }

    static WorkQueue queue(GroveClient client, Request request) {
        return client.queue(request.path())
                .withMaxAttempts(request.has("maxAttempts") ? request.number("maxAttempts") : 0)
                .withProcessingTimeout(request.duration("processingTimeoutMs").orElse(Duration.ZERO));
    }

    /** The protocol reports a lock that is still busy as an error. */
    @SuppressWarnings("serial")
    static final class Busy extends RuntimeException {}

    static Object ask(Request request) throws Exception {
        AutoCloseable handle = OPEN.get(request.number("handle"));
        if (handle instanceof HeldItem item) {
            item.end(request);
            return object();
        }
        return switch (request.text("op")) {
            case "held" -> object("held", ((Lock) handle).isHeld(), "token", ((Lock) handle).token());
            case "update" -> {
                ((Registration) handle).update(request.data());
                yield object();
            }
            case "cached" -> object("nodes", nodesOf((Cache) handle));
            case "inspect" -> inspect(handle, request);
            case "lookUp" -> {
                String path = request.path();
                var rounds = IntStream.range(0, request.number("count"));
                yield object(
                        "found",
                        rounds.filter(round -> lookUp(handle, path, round)).count());
            }
            case "instances" ->
                object(
                        "instances",
                        ((Discovery) handle)
                                .instances().stream()
                                        .map(node -> Output.base64(node.data()))
                                        .toList());
            default -> {
                if (handle instanceof DoubleBarrier.Member member) {
                    member.leave();
                }
                handle.close();
                yield object();
            }
        };
    }

    private static Map<String, String> nodesOf(Cache cache) {
        Map<String, String> nodes = new HashMap<>();
        cache.nodes().forEach(node -> nodes.put(node.path(), Output.base64(node.data())));
        return nodes;
    }

    private static void reportChange(Request request, String path, Optional<Node> node) {
        byte[] data = node.map(Node::data).orElse(null);
        var nodes = request.flag("snapshots") ? nodesOf((Cache) OPEN.get(request.id())) : Map.of();
        Output.write("handle", request.id(), "event", "cacheChange", "path", path, "data", data, "nodes", nodes);
    }

    private static Object inspect(AutoCloseable handle, Request request) {
        var error = handle instanceof Cache cache ? cache.error() : ((Discovery) handle).error();
        var status = object("error", error.map(Output::error).orElse(null));
        if (request.has("path")) {
            var node = ((Cache) handle).get(request.path());
            status.putAll(object("data", node.map(Node::data).orElse(null)));
        }
        return status;
    }

    private static boolean lookUp(AutoCloseable handle, String path, int round) {
        if (handle instanceof Cache cache) {
            return cache.get(path).isPresent() && !cache.children(path).isEmpty();
        }
        var instances = ((Discovery) handle).instances();
        return instances.get(round % instances.size()) != null;
    }

    static Object describe(Optional<Leader> leader) {
        return leader.map(each -> object("data", each.data(), "token", each.token()))
                .orElse(null);
    }

    private static Optional<Lock> lock(GroveClient client, Request request) throws InterruptedException {
        LockKind kind = switch (request.text("kind")) {
            case "read" -> LockKind.READ;
            case "write" -> LockKind.WRITE;
            case "semaphore" -> LockKind.semaphore(request.number("permits"));
            default -> LockKind.EXCLUSIVE;
        };
        if (request.has("naming")) {
            kind = kind.withKazooNaming();
        }
        if (request.text("kind").equals("leader")) {
            return Optional.of(client.campaign(request.path(), kind, request.data()));
        }
        var wait = request.duration("waitMs").or(() -> request.duration("timeoutMs"));
        return wait.isPresent()
                ? client.tryLock(request.path(), kind, wait.get())
                : Optional.of(client.lock(request.path(), kind));
    }

    static void nestLocks(GroveClient client, Request request) throws InterruptedException {
        Lock outer = lock(client, request.object("outer")).orElseThrow();
        try {
            if (request.flag("afterRelease")) {
                outer.close();
            }
            lock(client, request.object("inner")).orElseThrow(Busy::new).close();
        } finally {
            outer.close();
        }
    }

    private static void lead(Request request, Lock leadership) throws InterruptedException {
        int id = request.id();
        Output.write("handle", id, "event", "leading", "token", leadership.token());
        try {
            Thread.sleep(Long.MAX_VALUE);
        } finally {
            if (!leadership.isHeld()) {
                Output.write("handle", id, "event", "lost");
            }
            Thread.sleep(request.duration("lingerMs").orElse(Duration.ZERO));
            Output.write("handle", id, "event", "ended");
        }
    }

    private static Watch follow(Watch watch, Request request) {
        var reader = new Thread(() -> {
            while (report(watch, request)) {}
        });
        reader.setDaemon(true);
        reader.start();
        return watch;
    }

    /** Reports the next event or error. Returns false once the watch has ended. */
    private static boolean report(Watch watch, Request request) {
        try {
            Watch.Event event = watch.take();
            String type = event.type().name().toLowerCase(Locale.ROOT);
            byte[] data = event.node().map(Node::data).orElse(new byte[0]);
            Output.write(
                    "handle",
                    request.id(),
                    "event",
                    "change",
                    "type",
                    type,
                    "path",
                    event.path(),
                    "zxid",
                    event.zxid(),
                    "data",
                    data,
                    "cursor",
                    event.cursor());
            return true;
        } catch (GroveException e) {
            if (e.code() != GroveException.Code.CLOSED) {
                Output.write("handle", request.id(), "event", "failed", "error", Output.error(e));
            }
            return e.code() == GroveException.Code.NOAUTH && request.flag("resume");
        } catch (InterruptedException e) {
            return false;
        }
    }
}
