package grovekeeper;

import static grovekeeper.Fixtures.*;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.*;

import grove.v1.Coordination.CloseSessionRequest;
import grove.v1.CoordinationServiceGrpc;
import grovekeeper.GroveException.Code;
import grovekeeper.junit.GroveExtension;
import grovekeeper.junit.GroveOptions;
import io.grpc.Context;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What the conformance scenarios cannot see: callbacks, silent connections, and the parts of the API that only Java has. */
@Timeout(60)
@SuppressWarnings("try")
class GroveClientTest {
    @RegisterExtension
    static final GroveExtension replica = new GroveExtension(Issuer.trustedBy(new GroveOptions()));

    private static GroveClient connect() throws InterruptedException {
        return builder(replica.endpoints()).connect();
    }

    @Test
    void anInterruptedThreadStillReleasesAndKeepsItsStatus() throws Exception {
        try (var observer = connect()) {
            observer.put("/released", bytes(""));
            try (var grove = connect();
                    var lock = grove.lock("/released")) {
                grove.create("/released/ephemeral", bytes(""), CreateOption.EPHEMERAL);
                Thread.currentThread().interrupt();
            }
            assertTrue(Thread.interrupted());
            assertEquals(List.of(), observer.children("/released"));
        }
    }

    @Test
    void aWaiterLeavesTheQueueIfItsWaitEndsBetweenTwoCalls() throws Exception {
        try (var grove = connect();
                var lock = grove.lock("/between")) {
            var waiter = new Contender(grove.core, "/between", LockKind.EXCLUSIVE.request);
            Deadline never = grove.core.lifecycle.deadline(Deadline.NEVER);

            waiter.join(Duration.ofSeconds(10));
            Thread.currentThread().interrupt();
            assertThrows(InterruptedException.class, () -> waiter.await(never, never));
            assertEquals(1, grove.children("/between").size());

            waiter.join(Duration.ofSeconds(10));
            assertFails(Code.TIMEOUT, () -> waiter.await(never, grove.core.lifecycle.deadline(Duration.ZERO)));
            // Without a release, the lock node would remain for its whole timeout.
            assertTimeout(
                    grove.core.settings.sessionTimeout().dividedBy(2),
                    () -> eventually(() -> grove.children("/between").size() == 1));
        }
    }

    @Test
    void aDeletedLockNodeIsReportedByTheReleaseAndByAFencedWrite() throws Exception {
        try (var grove = builder(replica.endpoints()).clientName("billing").connect()) {
            Lock closed = grove.lock("/deleted");
            assertEquals("billing", grove.get(closed.node()).text());
            grove.delete(closed.node());
            assertThrows(GroveException.LockLost.class, closed::close);
            Lock fenced = grove.lock("/deleted");
            grove.delete(fenced.node());
            assertThrows(GroveException.NoNode.class, () -> grove.multi(Op.check(fenced)));
            assertFalse(fenced.isHeld());
        }
    }

    @Test
    void aLostLockBlocksWritesButNotRecipesUntilItIsClosed() throws Exception {
        try (var grove = connect();
                var registration = grove.register("/unreleased/service", bytes("a"))) {
            Lock lock = grove.lock("/unreleased/lock");
            grove.delete(lock.node());
            eventually(() -> !lock.isHeld());
            var refusal = assertThrows(GroveException.class, () -> grove.update("/unreleased", old -> bytes("stale")));
            assertEquals(GroveException.Code.LOCKEXPIRED, refusal.code());
            registration.update(bytes("b"));
            assertEquals("b", grove.get(registration.node()).text());
            grove.lock("/unreleased/other").close();
            assertThrows(GroveException.LockLost.class, lock::close);
            assertEquals(1, grove.put("/unreleased", bytes("free")).version());
        }
    }

    @Test
    void closingTheClientEndsALeadersTaskBeforeItsLeadership() throws Exception {
        var started = new CountDownLatch(1);
        var leaderAtTheEnd = new CompletableFuture<Optional<Leader>>();
        try (var observer = connect()) {
            try (var grove = connect()) {
                grove.elect("/closing", bytes("a"), leadership -> {
                    started.countDown();
                    assertThrows(InterruptedException.class, () -> Thread.sleep(60_000));
                    Thread.sleep(500);
                    leaderAtTheEnd.complete(observer.leader("/closing"));
                });
                started.await();
            }
            assertEquals(Optional.of("a"), leaderAtTheEnd.get(10, SECONDS).map(Leader::text));
            assertEquals(Optional.empty(), observer.leader("/closing"));
        }
    }

    @Test
    void keepsTheLeadershipUntilASlowTaskHasEndedWhoeverClosesTheClient() throws Exception {
        for (String closer : List.of("client", "election-and-client", "other-task")) {
            String path = "/slow-" + closer;
            var started = new CountDownLatch(1);
            var mayEnd = new Semaphore(0);
            var timeout = Duration.ofSeconds(4);
            try (var observer = connect();
                    var grove =
                            builder(replica.endpoints()).sessionTimeout(timeout).connect()) {
                Election election = grove.elect(path, bytes("a"), leadership -> {
                    started.countDown();
                    mayEnd.acquireUninterruptibly();
                });
                started.await();
                if (closer.startsWith("election")) {
                    election.close();
                } else if (closer.equals("other-task")) {
                    grove.elect(path + "-other", bytes("b"), leadership -> grove.close());
                    eventually(grove.core.lifecycle::isClosed);
                }
                grove.close();
                // Only one case waits until a session that is not renewed would have expired.
                Thread.sleep(closer.equals("other-task") ? timeout.toMillis() + 1_000 : 0);
                observer.sync();
                assertEquals(Optional.of("a"), observer.leader(path).map(Leader::text), closer);
                mayEnd.release();
                eventually(() -> observer.leader(path).isEmpty());
            }
        }
    }

    @Test
    void aCacheWhoseRootBecomesUnreadableKeepsItsContentAndReportsTheError() throws Exception {
        var events = new LinkedBlockingQueue<String>();
        var listener = new Cache.Listener() {
            @Override
            public void onChange(String path, Optional<Node> node) {
                events.add(path + "=" + node.map(Node::text).orElse("deleted"));
            }

            @Override
            public void onError(GroveException error) {
                events.add(error.code().name());
            }
        };
        try (var grove = connect()) {
            grove.create("/unreadable/a", bytes("1"), CreateOption.PARENTS);
            Cache cache = grove.cache("/unreadable", listener);
            grove.setAcl("/unreadable", List.of(new Acl("world:anyone", Acl.ALL & ~Acl.READ)), Znodes.ANY_VERSION);
            assertEquals("NOAUTH", events.poll(20, SECONDS));
            assertEquals(Optional.of(Code.NOAUTH), cache.error().map(GroveException::code));
            assertEquals(2, cache.nodes().size());
            grove.set("/unreadable", bytes("2"));
            grove.setAcl("/unreadable", List.of(new Acl("world:anyone", Acl.ALL)), Znodes.ANY_VERSION);
            assertEquals("/unreadable=2", events.poll(20, SECONDS));
            eventually(() -> cache.error().isEmpty());
            assertEquals(List.of(), List.copyOf(events));
        }
    }

    @Test
    void aCacheKeepsARevokedSubtreeAndFollowsTheRest() throws Exception {
        var events = new LinkedBlockingQueue<String>();
        try (var grove = connect()) {
            grove.create("/access/a/b", bytes("1"), CreateOption.PARENTS);
            grove.create("/access/ab", bytes("2"));
            Cache cache = grove.cache("/access", (path, node) -> events.add((node.isPresent() ? "+" : "-") + path));
            grove.setAcl("/access/a", List.of(new Acl("world:anyone", Acl.ALL & ~Acl.READ)), Znodes.ANY_VERSION);
            grove.delete("/access/a/b");
            grove.create("/access/a/c", bytes("3"));
            grove.delete("/access/ab");
            assertEquals("/access/a", assertFails(Code.NOAUTH, cache::sync).path());
            assertEquals("-/access/ab", events.poll(20, SECONDS));
            assertEquals(
                    List.of("/access", "/access/a", "/access/a/b"),
                    cache.nodes().stream().map(Node::path).toList());
            grove.setAcl("/access/a", List.of(new Acl("world:anyone", Acl.ALL)), Znodes.ANY_VERSION);
            assertEquals("+/access/a/c", events.poll(20, SECONDS));
            assertEquals("-/access/a/b", events.poll(20, SECONDS));
            cache.sync();
        }
    }

    @Test
    void anEphemeralZnodeIsCreatedInTheNextSessionIfTheLastHasEndedUnnoticed() throws Exception {
        try (var grove = connect()) {
            var session = grove.core.session.options(grove.deadline());
            var close = CloseSessionRequest.newBuilder()
                    .setSessionId(session.getSessionId())
                    .setSessionSecret(session.getSessionSecret());
            grove.core.renewals.send(CoordinationServiceGrpc.getCloseSessionMethod(), close.build(), grove.deadline());
            grove.create("/next-session", bytes(""), CreateOption.EPHEMERAL);
            assertEquals(List.of("/next-session"), grove.ephemerals("/"));
        }
    }

    @Test
    void anyThreadClosesALockButItsAcquirerCannotWaitForIt() throws Exception {
        try (var grove = connect();
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Lock own = grove.lock("/passed");
            assertMentions("not reentrant", assertFails(Code.BADARGUMENTS, () -> grove.lock("/passed")));
            threads.submit(own::close).get();

            Lock passed = threads.submit(() -> grove.lock("/passed")).get();
            threads.submit(() -> {
                eventually(() -> grove.children("/passed").size() == 2);
                passed.close();
                return null;
            });
            grove.lock("/passed").close();
        }
    }

    @Test
    void rejectsArgumentsThatTheProtocolWouldMisread() throws Exception {
        assertThrows(IllegalArgumentException.class, () -> CreateOption.acl(List.of()));
        try (var grove = connect()) {
            String loneSurrogate = "/" + Character.MIN_HIGH_SURROGATE;
            assertEquals(
                    Code.BADARGUMENTS,
                    assertThrows(GroveException.class, () -> grove.exists(loneSurrogate))
                            .code());
        }
    }

    @Test
    void keepsItsLeadershipIfItsConnectionsGoSilentBehindOneAddress() throws Exception {
        try (var relay = new Relay(replica.endpoints());
                var grove = builder(relay.endpoints()).connect();
                var leadership = grove.campaign("/silent", bytes("a"));
                var watch = grove.watch("/silent-data");
                var other = connect()) {
            Moment validUntil = leadership.claim.validUntil;
            relay.silenceConnections();
            other.put("/silent-data", bytes("new"));
            // A poll that never waits must still notice the silence, and resume the watch.
            eventually(() -> watch.poll(Duration.ZERO).isPresent());
            eventually(validUntil::hasPassed);
            assertTrue(leadership.isHeld());
        }
    }

    @Test
    void blockedCallbacksAndAStuckTokenSourceCostNoLock() throws Exception {
        var tokens = new Semaphore(1);
        var callbacks = new Semaphore(0);
        var builder = builder(replica.endpoints())
                .sessionTimeout(Duration.ofSeconds(4))
                .stateListener(state -> callbacks.acquireUninterruptibly());
        builder.token(() -> {
            tokens.acquireUninterruptibly();
            return Issuer.token("ann", Duration.ofMinutes(5));
        });
        try (var grove = builder.connect();
                var lock = grove.lock("/blocked/kept")) {
            grove.cache("/blocked", (path, node) -> callbacks.acquireUninterruptibly());
            Lock lost = grove.lock("/blocked/lost");
            lost.whenLost().thenRun(callbacks::acquireUninterruptibly);
            grove.delete(lost.node());
            eventually(() -> callbacks.getQueueLength() == 3 && tokens.hasQueuedThreads());
            eventually(lock.claim.validUntil::hasPassed);
            assertTrue(lock.isHeld());
            assertThrows(GroveException.LockLost.class, lost::close);
            callbacks.release(1_000);
            tokens.release(1_000);
        }
    }

    @Test
    void tryLockDoesNotWaitAndAFencedWriteNeedsTheLock() throws Exception {
        try (var grove = connect()) {
            grove.lock("/try").close();
            Lock lock = grove.tryLock("/try", Duration.ZERO).orElseThrow();
            assertEquals(Optional.empty(), grove.tryLock("/try", Duration.ZERO));
            assertEquals(1, grove.children("/try").size());
            grove.multi(Op.check(lock), Op.create("/fenced", bytes("")));
            lock.close();
            lock.close();
            var refusal = assertThrows(
                    GroveException.NoNode.class,
                    () -> grove.multi(Op.check(lock), Op.delete("/fenced", Znodes.ANY_VERSION)));
            assertEquals(OptionalInt.of(0), refusal.part());
        }
    }

    @Test
    void anElectionTakesKazooNamingButNoSharedKind() throws Exception {
        var kazoo = LockKind.EXCLUSIVE.withKazooNaming();
        var node = new CompletableFuture<String>();
        try (var grove = connect();
                var election = grove.elect("/kazoo", kazoo, bytes("a"), term -> node.complete(term.node()))) {
            assertTrue(node.get().contains("__lock__"), node.get());
            assertThrows(IllegalArgumentException.class, () -> grove.campaign("/kazoo", LockKind.READ, bytes("b")));
        }
    }

    @Test
    void aLeaderWhoseTaskFailsResignsAndCampaignsAgain() throws Exception {
        var terms = new LinkedBlockingQueue<Long>();
        try (var grove = connect();
                var election = grove.elect("/failing", bytes("a"), leadership -> {
                    terms.add(leadership.token());
                    throw new IllegalStateException("a failure that the test has planned");
                })) {
            assertTrue(terms.take() < terms.take());
        }
    }

    @Test
    void aRegistrationKeepsItsLastValidDataAndIsGoneAfterClose() throws Exception {
        try (var grove = connect()) {
            grove.create("/service", bytes(""));
            try (var registration = grove.register("/service", bytes("a"))) {
                registration.update(bytes("b"));
                assertEquals("b", grove.get(registration.node()).text());
                assertFails(Code.DATATOOLARGE, () -> registration.update(new byte[2_000_000]));
                grove.set(registration.node(), bytes("overwritten"));
                eventually(() -> grove.get(registration.node()).text().equals("b"));
            }
            grove.register("/service", bytes("c")).close();
            assertEquals(List.of(), grove.children("/service"));
        }
    }

    @Test
    void aDiscoveryListenerReceivesEachListOnce() throws Exception {
        var lists = new LinkedBlockingQueue<List<String>>();
        try (var grove = connect();
                var discovery = grove.discover(
                        "/listed", all -> lists.add(all.stream().map(Node::text).toList()))) {
            assertEquals(List.of(), lists.poll());
            grove.create("/listed", bytes(""));
            grove.multi(Op.create("/listed/a", bytes("a")), Op.create("/listed/b", bytes("b")));
            grove.set("/listed/a", bytes("c"));
            assertEquals(List.of("a", "b"), lists.poll(20, SECONDS));
            assertEquals(List.of("c", "b"), lists.poll(20, SECONDS));
            assertSame(discovery.instances(), discovery.instances());
        }
    }

    @Test
    void closingAWatchEndsItsReaderAndNothingElse() throws Exception {
        try (var relay = new Relay(replica.endpoints());
                var grove = builder(relay.endpoints()).connect()) {
            Connection connection = grove.core.requests.calls.failover.connection(grove.deadline());
            Watch watch = grove.watch("/absent");
            Blocked reader = Blocked.start(watch::take);
            watch.close();
            assertEquals(Code.CLOSED, ((GroveException) reader.failure()).code());
            assertFalse(connection.closed.isDone());
        }
    }

    @Test
    void ignoresTheCancellationOfTheCallersGrpcContext() throws Exception {
        try (var grove = connect();
                var context = Context.current().withCancellation()) {
            context.cancel(null);
            assertTrue(
                    context.call(() -> grove.withTimeout(Duration.ofSeconds(10)).exists("/"))
                            .isPresent());
        }
    }

    @Test
    void aValidityEndsOnEitherClock() {
        Moment soon = Moment.now().plusMillis(SECONDS.toMillis(60));
        assertFalse(soon.hasPassed());
        assertTrue(new Moment(soon.nanoTime(), System.currentTimeMillis()).hasPassed());
        assertTrue(new Moment(System.nanoTime(), soon.wallMs()).hasPassed());
    }
}
