import static java.nio.charset.StandardCharsets.UTF_8;

import grovekeeper.Acl;
import grovekeeper.CreateOption;
import grovekeeper.GroveClient;
import grovekeeper.GroveException;
import grovekeeper.LockKind;
import grovekeeper.Node;
import grovekeeper.Op;
import grovekeeper.SessionState;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * A program written for the Java client of 0.6.0. Never edit it: it must keep compiling, and run unchanged.
 *
 * <p>Usage: ClientProgram ENDPOINT. The replica must be empty.
 */
public class ClientProgram {
    private static final Duration SOON = Duration.ofSeconds(20);

    interface Call {
        void run() throws Exception;
    }

    public static void main(String[] endpoints) throws Exception {
        List<SessionState> states = new CopyOnWriteArrayList<>();
        try (var grove = GroveClient.connect(endpoints)) {
            tree(grove);
            System.out.println("ok tree");
            grove.create("/tenant", bytes(""));
            try (var tenant = GroveClient.builder()
                    .endpoints(endpoints)
                    .chroot("/tenant")
                    .clusterId(grove.clusterId().orElseThrow())
                    .clientName("report worker")
                    .digest("ann", "secret")
                    .sessionTimeout(SOON)
                    .retryTimeout(SOON)
                    .connectTimeout(SOON)
                    .stateListener(states::add)
                    .connect()) {
                tenant.create("/worker", bytes("host-a"), CreateOption.EPHEMERAL);
                equal(tenant.ephemerals("/"), List.of("/worker"));
                equal(tenant.whoAmI().contains("digest:ann"), true);
                equal(grove.get("/tenant/worker").text(), "host-a");
                eventually(() -> states.contains(SessionState.CONNECTED), true);
            }
            equal(grove.exists("/tenant/worker"), Optional.empty());
            System.out.println("ok sessions");
            watches(grove);
            System.out.println("ok watches");
            locks(grove);
            System.out.println("ok locks");
            electionsAndServices(grove);
            System.out.println("ok elections_and_services");
            futuresAndQueues(grove);
            System.out.println("ok futures_and_queues");
        }
    }

    private static void tree(GroveClient grove) throws Exception {
        equal(grove.create("/app/db", bytes("one"), CreateOption.PARENTS), "/app/db");
        fails(GroveException.NodeExists.class, () -> grove.create("/app/db", bytes("")));
        equal(grove.set("/app/db", bytes("two"), 0).version(), 1);
        fails(GroveException.BadVersion.class, () -> grove.set("/app/db", bytes(""), 0));
        equal(grove.withTimeout(SOON).linearizable().get("/app/db").text(), "two");
        GroveException missing = fails(GroveException.NoNode.class, () -> grove.get("/none"));
        equal(missing.code() + " " + missing.path(), "NONODE /none");

        long mzxid = grove.put("/app/name", bytes("a")).mzxid();
        grove.compareAndPut("/app/name", mzxid, bytes("b"));
        fails(GroveException.BadVersion.class, () -> grove.compareAndPut("/app/name", mzxid, bytes("")));
        equal(grove.update("/app/name", old -> bytes(new String(old, UTF_8) + "c")).text(), "bc");
        grove.multi(Op.check("/app/db", 1), Op.checkNotExists("/none"), Op.create("/app/n-", bytes(""), CreateOption.SEQUENTIAL));
        equal(grove.children("/app").stream().sorted().toList(), List.of("db", "n-0000000002", "name"));
        equal(grove.subtree("/app").nodes().size(), 4);
        equal(grove.countDescendants("/app"), 3L);

        var readOnly = List.of(new Acl("world:anyone", Acl.READ));
        grove.setAcl("/app/db", readOnly, GroveClient.ANY_VERSION);
        equal(grove.getAcl("/app/db").acl(), readOnly);
        equal(fails(GroveException.class, () -> grove.set("/app/db", bytes(""))).code(), GroveException.Code.NOAUTH);
        grove.delete("/app/db");
        grove.deleteSubtree("/app");
        equal(grove.exists("/app"), Optional.empty());
    }

    private static void watches(GroveClient grove) throws Exception {
        try (var watch = grove.watch("/config");
                var config = grove.cache("/config")) {
            grove.put("/config/title", bytes("Sales"), CreateOption.PARENTS);
            var created = watch.take();
            equal(created.type() + " " + created.path(), "CREATED /config");
            eventually(() -> config.get("/config/title").map(Node::text), Optional.of("Sales"));
            try (var resumed = grove.watch("/config", true, created.cursor())) {
                equal(resumed.poll(SOON).orElseThrow().path(), "/config/title");
            }
        }
    }

    private static void locks(GroveClient grove) throws Exception {
        long token;
        try (var lock = grove.lock("/locks/report")) {
            token = lock.token();
            equal(lock.isHeld(), true);
            equal(grove.tryLock("/locks/report", Duration.ZERO), Optional.empty());
            grove.multi(Op.check(lock), Op.set("/config/title", bytes("ready"), GroveClient.ANY_VERSION));
        }
        var lost = grove.lock("/locks/report");
        equal(lost.token() > token, true);
        grove.delete(lost.node());
        lost.whenLost().toCompletableFuture().get(SOON.toSeconds(), TimeUnit.SECONDS);
        fails(GroveException.LockLost.class, lost::close);

        try (var first = grove.lock("/locks/shared", LockKind.READ);
                var second = grove.lock("/locks/shared", LockKind.READ)) {
            equal(grove.tryLock("/locks/shared", LockKind.WRITE, Duration.ZERO), Optional.empty());
        }
        try (var permit = grove.lock("/locks/permits", LockKind.semaphore(1))) {
            equal(grove.tryLock("/locks/permits", LockKind.semaphore(1), Duration.ZERO), Optional.empty());
        }
    }

    private static void electionsAndServices(GroveClient grove) throws Exception {
        try (var leadership = grove.campaign("/election", bytes("host-a"))) {
            equal(grove.leader("/election").orElseThrow().token(), leadership.token());
        }
        try (var observer = grove.observeLeader("/election", leader -> {});
                var election = grove.elect("/election", bytes("host-b"), leadership -> Thread.sleep(Long.MAX_VALUE))) {
            eventually(() -> observer.leader().map(leader -> leader.text()), Optional.of("host-b"));
            eventually(election::isLeader, true);
        }
        try (var registration = grove.register("/services", bytes("a:80"));
                var service = grove.discover("/services")) {
            registration.update(bytes("a:81"));
            eventually(() -> service.instances().stream().map(Node::text).toList(), List.of("a:81"));
        }
    }

    private static void futuresAndQueues(GroveClient grove) throws Exception {
        grove.async().put("/ordered", bytes("first"));
        equal(grove.async().get("/ordered").get().text(), "first");
        equal(grove.async().unordered().exists("/none").get(), Optional.empty());
        equal(grove.counter("/counter").add(2), 2L);

        var queue = grove.queue("/queues/mail");
        queue.put(bytes("hello"));
        queue.take(item -> {
            equal(item.attempt(), 1);
            item.onCompletion(Op.create("/sent", item.data()));
        });
        equal(grove.get("/sent").text(), "hello");
        equal(queue.size(), 0);

        var barrier = grove.barrier("/maintenance");
        barrier.create();
        equal(barrier.await(Duration.ZERO), false);
        barrier.remove();
        barrier.await();
        try (var member = grove.doubleBarrier("/round", 1).enter()) {
            equal(member.isHeld(), true);
            member.leave();
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private static void equal(Object actual, Object expected) {
        if (!Objects.equals(actual, expected)) throw new AssertionError("expected " + expected + ", received " + actual);
    }

    private static void eventually(Callable<Object> read, Object expected) throws Exception {
        long deadline = System.nanoTime() + SOON.toNanos();
        while (!expected.equals(read.call()) && System.nanoTime() < deadline) Thread.sleep(50);
        equal(read.call(), expected);
    }

    private static <E extends Exception> E fails(Class<E> expected, Call call) {
        try {
            call.run();
        } catch (Exception error) {
            return expected.cast(error);
        }
        throw new AssertionError("expected " + expected.getSimpleName());
    }
}
