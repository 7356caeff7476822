package grovekeeper;

import static grove.v1.CoordinationServiceGrpc.getCreateMethod;
import static grove.v1.CoordinationServiceGrpc.getExistsMethod;

import grove.v1.Coordination.ExistsRequest;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.Consumer;

/** The parts of a client, which its views and recipes share. */
final class Core {
    /** The part of {@link Lifecycle#CLOSE_WAIT} that the hand-backs may use, so that the session can still be closed. */
    private static final Duration HAND_BACK_WAIT = Duration.ofSeconds(2);

    final Settings settings;
    final Chroot chroot;
    final Dialer dialer;
    final Lifecycle lifecycle;
    /** Reads, writes and streams, on one connection. */
    final Requests requests;
    /** Acquisitions and releases have a connection of their own, because nothing can overtake a large message. */
    final Calls queueing;
    /** So do the session and the renewals of held locks, which must not wait behind thousands of waiters either. */
    final Calls renewals;

    /** Never throws. It is application code, so it must not run on the event loop. */
    final ClientObserver observer;

    final ConnectionMonitor monitor;
    final Streams streams;
    final AsyncCalls asyncCalls = new AsyncCalls(this);
    final UpdateTurns updateTurns = new UpdateTurns();
    final Stalls stalls = new Stalls();
    final Session session;
    final Renewer renewer;
    final LockGuard guard = new LockGuard();
    /** The paths at which the first call of a {@link Contender} was queued recently. */
    final Map<String, Moment> contendedUntil = new ConcurrentHashMap<>();

    /** The unreleased takes, including those that wait, because their grant may be on its way. */
    final Set<ItemClaim> itemClaims = ConcurrentHashMap.newKeySet();

    private volatile boolean isChrootChecked;

    Core(Settings settings, Consumer<SessionState> listener, ClientObserver observer) {
        this.observer = new GuardedObserver(observer);
        this.settings = settings;
        chroot = settings.chroot();
        dialer = new Dialer(settings);
        lifecycle = dialer.lifecycle;
        requests = new Requests(
                new Calls(new Failover(dialer, Deadline.TICK, true), dialer.credentials, this.observer),
                chroot,
                asyncCalls);
        // A holder with a short timeout must leave a silent replica sooner.
        long tick = Math.max(
                Deadline.TICK / 2,
                Math.min(Deadline.TICK, settings.sessionTimeout().toNanos() / 30));
        queueing = new Calls(new Failover(dialer, tick, false), dialer.credentials, this.observer);
        renewals = new Calls(new Failover(dialer, tick, false), dialer.credentials, this.observer);
        streams = new Streams(lifecycle);
        monitor = new ConnectionMonitor(this);
        session = new Session(this, listener);
        renewer = new Renewer(this);
    }

    int sessionTimeoutMs() {
        return (int) settings.sessionTimeout().toMillis();
    }

    /** Returns true if the client may get past a refusal without the application's help. */
    boolean isTemporaryRefusal(GroveException e) {
        boolean isRenewable =
                settings.credentials().isEmpty() ? dialer.certificate() != null : dialer.credentials.isRenewable();
        return e.code() == GroveException.Code.WRONGCLUSTER
                || (e.code() == GroveException.Code.AUTHFAILED && isRenewable);
    }

    /** Creates a missing chroot before the first claim, whose call would make it a container. */
    void createChroot(Deadline deadline) throws InterruptedException {
        if (chroot.root().isEmpty() || isChrootChecked) {
            return;
        }
        try {
            try {
                var exists = ExistsRequest.newBuilder().setPath(chroot.root());
                queueing.send(getExistsMethod(), exists.build(), deadline);
            } catch (GroveException.NoNode missing) {
                var create = CreateOption.request(chroot.root(), new byte[0], CreateOption.FOR_RECIPE);
                queueing.send(getCreateMethod(), create, deadline);
            }
        } catch (GroveException e) {
            // The claim's own call reports a missing permission.
            if (e.code() != GroveException.Code.NODEEXISTS && e.code() != GroveException.Code.NOAUTH) {
                throw e;
            }
        }
        isChrootChecked = true;
    }

    /** Returns once no write that has begun so far can take effect any more. */
    void settleWrites(Deadline deadline) throws InterruptedException {
        guard.awaitWrites(deadline);
        requests.settleAbandonedWrites(deadline);
    }

    /** Closing the session releases all locks, so it waits until no leader's task is running. */
    void close() {
        lifecycle.close(this::releaseAfterTasks);
    }

    private void releaseAfterTasks() {
        guard.checkLocks();
        if (!lifecycle.hasLeaderTask()) {
            finishClose();
            return;
        }
        Lifecycle.LOG.info("The client keeps its locks until the task of its election has ended");
        Thread.ofPlatform().name("grove-close").daemon().start(() -> {
            Lifecycle.despiteInterrupt(() -> session.renewWhile(lifecycle::hasLeaderTask));
            finishClose();
        });
    }

    /** Hands the items back first, because the cluster counts the end of their session as a crash. */
    private void closeSession() throws InterruptedException {
        lifecycle.workers.invokeAll(itemClaims.stream()
                .<Callable<Void>>map(claim -> () -> {
                    claim.sendRelease(Deadline.forCleanup(HAND_BACK_WAIT));
                    return null;
                })
                .toList());
        session.close();
    }

    private void finishClose() {
        lifecycle.finishClose(
                List.of(this::closeSession, () -> settleWrites(Deadline.forCleanup(Lifecycle.CLOSE_WAIT))), () -> {
                    session.report(SessionState.CLOSED);
                    monitor.report(ConnectionState.CLOSED);
                    streams.close();
                    asyncCalls.close();
                    requests.calls.failover.close();
                    queueing.failover.close();
                    renewals.failover.close();
                });
    }
}
