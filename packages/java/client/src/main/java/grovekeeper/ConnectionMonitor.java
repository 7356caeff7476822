package grovekeeper;

import static java.util.concurrent.TimeUnit.SECONDS;

import grove.v1.Coordination.SyncRequest;
import grove.v1.CoordinationServiceGrpc;
import grovekeeper.GroveException.Code;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Consumer;

/** Determines the {@link ConnectionState}. It probes the cluster only while somebody listens or asks. */
final class ConnectionMonitor {
    private final Core core;
    /** In nanoseconds, like all times here. */
    private final long sessionTimeout;

    private final long probeLimit;
    private final Set<Listening> listeners = new CopyOnWriteArraySet<>();
    /** Runs while there are listeners. Guarded by this, as is the following field. */
    private Background prober;

    private long outageSince;
    private volatile ConnectionState state = ConnectionState.CONNECTED;

    private final class Listening {
        final Consumer<ConnectionState> listener;

        Listening(Consumer<ConnectionState> listener) {
            this.listener = listener;
        }

        void send(ConnectionState next) {
            core.lifecycle.notifier.execute(() -> {
                if (listeners.contains(this)) {
                    Background.callListener(() -> listener.accept(next));
                }
            });
        }
    }

    ConnectionMonitor(Core core) {
        this.core = core;
        sessionTimeout = core.settings.sessionTimeout().toNanos();
        probeLimit = Math.min(SECONDS.toNanos(3), sessionTimeout / 3);
    }

    ConnectionState state() {
        if (listeners.isEmpty()) {
            Lifecycle.despiteInterrupt(this::probe);
        }
        return core.lifecycle.isClosed() ? ConnectionState.CLOSED : state;
    }

    /** Returns the action that removes the listener. */
    Runnable listen(Consumer<ConnectionState> listener) {
        var listening = new Listening(listener);
        state();
        synchronized (this) {
            listeners.add(listening);
            listening.send(state);
            if (prober == null) {
                var started = new Background(core.lifecycle);
                Lifecycle.Task step = () -> {
                    started.forever().sleep(probeLimit / 3);
                    probe();
                };
                started.start("check of the connection", step, () -> {});
                prober = started;
            }
        }
        return () -> remove(listening);
    }

    private synchronized void remove(Listening listening) {
        if (listeners.remove(listening) && listeners.isEmpty()) {
            prober.interrupt();
            prober = null;
        }
    }

    /** Only a replica that has a leader answers Sync. The connection for renewals is never behind a large message. */
    private void probe() throws InterruptedException {
        long began = System.nanoTime();
        try {
            var request = SyncRequest.newBuilder().setPath("/").build();
            Deadline deadline = core.lifecycle.deadline(Duration.ofNanos(probeLimit));
            core.renewals.send(CoordinationServiceGrpc.getSyncMethod(), request, deadline);
            onReached();
        } catch (GroveException e) {
            if (e.code() == Code.NOAUTH) {
                onReached();
            } else if (e.code() != Code.CLOSED) {
                onUnreachable(began);
            }
        }
    }

    private synchronized void onReached() {
        report(state.isConnected() ? state : ConnectionState.RECONNECTED);
    }

    private synchronized void onUnreachable(long since) {
        // If nobody listens, an earlier outage may have ended between two probes.
        if (state.isConnected() || core.requests.calls.succeededAt - outageSince > 0) {
            outageSince = since;
            report(ConnectionState.SUSPENDED);
        }
        if (System.nanoTime() - outageSince >= sessionTimeout) {
            report(ConnectionState.LOST);
        }
    }

    synchronized void onSessionEnded() {
        outageSince = System.nanoTime();
        report(ConnectionState.LOST);
    }

    synchronized void report(ConnectionState next) {
        if (next != state && state != ConnectionState.CLOSED) {
            state = next;
            listeners.forEach(each -> each.send(next));
        }
    }
}
