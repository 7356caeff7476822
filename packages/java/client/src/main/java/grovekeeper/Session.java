package grovekeeper;

import static grove.v1.CoordinationServiceGrpc.*;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import grove.v1.Coordination.*;
import grovekeeper.GroveException.Code;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The session for locks and ephemeral znodes. It opens on first use, is renewed in the background, and is replaced if it ends. */
final class Session {
    private final Core core;
    private final Consumer<SessionState> listener;
    private final Background renewer;
    private final ReentrantLock opening = new ReentrantLock();
    private final AtomicReference<OpenSessionResponse> current = new AtomicReference<>();
    /** Guards {@code state}, and orders the listener's calls. */
    private final Object reporting = new Object();

    private SessionState state;
    /** Null until the first session has opened. */
    volatile Moment validUntil;

    interface Call<R> {
        R send(CallOptions session) throws InterruptedException;
    }

    Session(Core core, Consumer<SessionState> listener) {
        this.core = core;
        this.listener = listener;
        renewer = new Background(core.lifecycle);
        core.renewals.failover.onLoss = () -> report(SessionState.CONNECTING);
    }

    /** Returns the options that make a call part of the session. */
    CallOptions options(Deadline deadline) throws InterruptedException {
        while (!opening.tryLock(deadline.slice(Deadline.TICK), NANOSECONDS)) {
            // Another thread is opening the session.
        }
        try {
            OpenSessionResponse session = current.get();
            session = session == null ? open(deadline) : session;
            return CallOptions.newBuilder()
                    .setSessionId(session.getSessionId())
                    .setSessionSecret(session.getSessionSecret())
                    .build();
        } finally {
            opening.unlock();
        }
    }

    /** Makes a call in the session. If that has ended unnoticed, the call has had no effect, and is repeated in the next. */
    <R> R call(Deadline deadline, Call<R> call) throws InterruptedException {
        while (true) {
            CallOptions session = options(deadline);
            try {
                return call.send(session);
            } catch (GroveException e) {
                if (e.code() != Code.SESSIONEXPIRED) {
                    throw e;
                }
                onEnded(session.getSessionId());
            }
        }
    }

    /** A session whose response is lost owns nothing and expires, so the request can be retried. */
    private OpenSessionResponse open(Deadline deadline) throws InterruptedException {
        var request = OpenSessionRequest.newBuilder()
                .setTimeoutMs(core.sessionTimeoutMs())
                .build();
        var answer = core.renewals.send(getOpenSessionMethod(), request, deadline);
        core.requests.observe(answer.response());
        boolean isFirst = validUntil == null;
        if (isFirst && answer.response().getTimeoutMs() != request.getTimeoutMs()) {
            Lifecycle.LOG.warn(
                    "The session timeout is {} ms, because the requested {} ms is outside the cluster's limits; check its unit",
                    answer.response().getTimeoutMs(),
                    request.getTimeoutMs());
        }
        validUntil = answer.rpc().sent.plusMillis(answer.response().getTimeoutMs() * 2L / 3);
        current.set(answer.response());
        report(SessionState.CONNECTED);
        if (isFirst) {
            core.stalls.observe(core.lifecycle, answer.response().getTimeoutMs());
            renewer.start("renewal of the session", this::renew, () -> {});
        }
        return answer.response();
    }

    private void renew() throws InterruptedException {
        renewer.forever()
                .sleep(Math.max(Deadline.TICK / 2, validUntil.remaining().toNanos() / 6));
        CallOptions session = options(renewer.forever());
        var request = KeepAliveRequest.newBuilder()
                .setSessionId(session.getSessionId())
                .setSessionSecret(session.getSessionSecret());
        if (validUntil.hasPassed()) {
            report(SessionState.SUSPENDED);
        }
        try {
            Deadline deadline =
                    validUntil.hasPassed() ? renewer.forever() : core.lifecycle.deadline(validUntil.remaining());
            var answer = core.renewals.send(getKeepAliveMethod(), request.build(), deadline);
            long validMs = answer.response().getTimeoutMs() * 2L / 3
                    - answer.response().getConfirmedMsAgo();
            validUntil = validUntil.orLater(answer.rpc().sent.plusMillis(validMs));
            report(validUntil.hasPassed() ? SessionState.SUSPENDED : SessionState.CONNECTED);
        } catch (GroveException e) {
            if (e.code() == Code.SESSIONEXPIRED) {
                onEnded(session.getSessionId());
            } else if (e.code() == Code.TIMEOUT) {
                report(SessionState.SUSPENDED);
            } else {
                throw e;
            }
        }
    }

    boolean isCurrent(long id) {
        OpenSessionResponse session = current.get();
        return session != null && session.getSessionId() == id;
    }

    /** Keeps the session of a closed client alive. */
    void renewWhile(BooleanSupplier isNeeded) throws InterruptedException {
        var deadline = new Deadline(Deadline.NEVER, false, () -> !isNeeded.getAsBoolean());
        for (var session = current.get(); session != null && isNeeded.getAsBoolean(); ) {
            var request = KeepAliveRequest.newBuilder()
                    .setSessionId(session.getSessionId())
                    .setSessionSecret(session.getSessionSecret());
            try {
                core.renewals.send(getKeepAliveMethod(), request.build(), deadline);
            } catch (GroveException e) {
                Lifecycle.LOG.debug("The session of a closed client was not renewed: {}", e.getMessage());
            }
            NANOSECONDS.sleep(Deadline.TICK);
        }
    }

    /** Stops using a session. If the cluster still has it, it expires. */
    void onEnded(long id) {
        OpenSessionResponse session = current.get();
        synchronized (reporting) {
            if (session != null && session.getSessionId() == id && current.compareAndSet(session, null)) {
                Lifecycle.LOG.warn(
                        "Session {} has ended, with its locks and ephemeral znodes: {}",
                        id,
                        core.stalls.explain(Claim.SESSION_ENDED));
                report(SessionState.EXPIRED);
                core.monitor.onSessionEnded();
            }
        }
        core.guard.checkLocks();
    }

    void report(SessionState next) {
        synchronized (reporting) {
            boolean isNews = switch (next) {
                case CONNECTING -> state == SessionState.CONNECTED;
                case CONNECTED, SUSPENDED -> current.get() != null;
                case EXPIRED, CLOSED -> true;
            };
            if (isNews && next != state && state != SessionState.CLOSED && listener != null) {
                state = next;
                core.lifecycle.notifier.execute(() -> Background.callListener(() -> listener.accept(next)));
            }
        }
    }

    void close() throws InterruptedException {
        OpenSessionResponse session = current.getAndSet(null);
        if (session != null) {
            var request = CloseSessionRequest.newBuilder()
                    .setSessionId(session.getSessionId())
                    .setSessionSecret(session.getSessionSecret());
            core.renewals.send(getCloseSessionMethod(), request.build(), Deadline.forCleanup(Lifecycle.CLOSE_WAIT));
        }
    }
}
