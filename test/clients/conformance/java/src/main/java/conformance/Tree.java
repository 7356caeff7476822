package conformance;

import static conformance.Output.object;
import static java.nio.charset.StandardCharsets.UTF_8;

import grovekeeper.*;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The operations on znodes. */
final class Tree {
    private Tree() {}

    /** Returns the view that has the request's timeout and consistency. */
    static Znodes view(GroveClient client, Request request) {
        Znodes view = request.duration("timeoutMs").map(client::withTimeout).orElse(client);
        view = request.flag("linearizable") ? view.linearizable() : view;
        return request.has("minZxid") ? view.atLeast(request.zxid("minZxid")) : view;
    }

    static Object execute(GroveClient client, Request request) throws InterruptedException {
        Znodes znodes = view(client, request);
        String path = request.path();
        return switch (request.text("op")) {
            case "getData" -> describe(znodes.get(path));
            case "exists" ->
                object("stat", znodes.exists(path).map(Tree::describe).orElse(null));
            case "getChildren" -> object("children", znodes.children(path));
            case "getSubtree" -> {
                Znodes.Subtree subtree = znodes.subtree(path);
                yield object(
                        "nodes", subtree.nodes().stream().map(Tree::describe).toList(), "cursor", subtree.cursor());
            }
            case "countDescendants" -> object("count", znodes.countDescendants(path));
            case "create" -> object("path", znodes.create(path, request.data(), options(request)));
            case "setData" -> object("stat", describe(znodes.set(path, request.data(), request.number("version"))));
            case "put" -> {
                Stat stat = request.has("expectedMzxid")
                        ? znodes.compareAndPut(path, request.zxid("expectedMzxid"), request.data(), options(request))
                        : znodes.put(path, request.data(), options(request));
                yield object("stat", describe(stat), "created", stat.czxid() == stat.mzxid());
            }
            case "increment" ->
                object(
                        "value",
                        Long.parseLong(znodes.update(path, Tree::increment).text()));
            case "delete" -> {
                if (request.flag("subtree")) {
                    znodes.deleteSubtree(path, request.flag("breakLocks"));
                } else {
                    znodes.delete(path, request.number("version"));
                }
                yield object();
            }
            case "multi" -> {
                List<Node> results = znodes.multi(
                        request.objects("parts").stream().map(Tree::part).toArray(Op[]::new));
                yield object("results", results.stream().map(Tree::describe).toList());
            }
            case "sync" -> {
                znodes.sync();
                yield object();
            }
            case "getEphemerals" -> object("paths", znodes.ephemerals(request.text("prefix")));
            case "getAcl" -> {
                Znodes.NodeAcl found = znodes.getAcl(path);
                var acl = found.acl().stream().map(entry -> describe(entry.identity(), entry.permissions()));
                yield object("acl", acl.toList(), "stat", describe(found.stat()));
            }
            case "setAcl" -> object("stat", describe(znodes.setAcl(path, acl(request), request.number("aversion"))));
            case "whoAmI" ->
                object(
                        "identities",
                        znodes.whoAmI().stream().map(Tree::identity).toList());
            default ->
                throw new UnsupportedOperationException("the Java driver has no operation " + request.text("op"));
        };
    }

    private static byte[] increment(byte[] old) {
        return Long.toString(old == null ? 1 : Long.parseLong(new String(old, UTF_8)) + 1)
                .getBytes(UTF_8);
    }

    private static Op part(Request part) {
        return switch (part.text("op")) {
            case "create" -> Op.create(part.path(), part.data(), options(part));
            case "setData" -> Op.set(part.path(), part.data(), part.number("version"));
            case "delete" -> Op.delete(part.path(), part.number("version"));
            case "check" -> Op.check(part.path(), part.number("version"));
            case "checkNotExists" -> Op.checkNotExists(part.path());
            default -> Op.get(part.path());
        };
    }

    private static CreateOption[] options(Request request) {
        List<CreateOption> options = new ArrayList<>();
        switch (request.text("kind")) {
            case "ephemeral" -> options.add(CreateOption.EPHEMERAL);
            case "container" -> options.add(CreateOption.CONTAINER);
            default -> request.duration("ttlMs").map(CreateOption::ttl).ifPresent(options::add);
        }
        if (request.flag("sequential")) {
            options.add(CreateOption.SEQUENTIAL);
        }
        if (request.flag("parents")) {
            options.add(CreateOption.PARENTS);
        }
        if (request.has("acl")) {
            options.add(CreateOption.acl(acl(request)));
        }
        return options.toArray(CreateOption[]::new);
    }

    private static List<Acl> acl(Request request) {
        return request.objects("acl").stream()
                .map(entry -> new Acl(entry.text("scheme") + ":" + entry.text("id"), entry.number("permissions")))
                .toList();
    }

    private static Map<String, Object> identity(String identity) {
        String[] parts = identity.split(":", 2);
        return object("scheme", parts[0], "id", parts[1]);
    }

    private static Object describe(String identity, int permissions) {
        Map<String, Object> entry = identity(identity);
        entry.put("permissions", permissions);
        return entry;
    }

    private static Object describe(Node node) {
        return object("path", node.path(), "data", node.data(), "stat", describe(node.stat()));
    }

    private static Object describe(Stat stat) {
        var fields = object("czxid", stat.czxid(), "mzxid", stat.mzxid(), "ownerSessionId", stat.ownerSessionId());
        fields.putAll(object("version", stat.version(), "cversion", stat.cversion(), "aversion", stat.aversion()));
        fields.putAll(object("dataLength", stat.dataLength(), "numChildren", stat.numChildren()));
        fields.put("kind", stat.kind().name().toLowerCase(Locale.ROOT));
        return fields;
    }
}
