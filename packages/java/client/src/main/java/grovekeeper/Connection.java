package grovekeeper;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import grove.v1.Coordination.*;
import grove.v1.CoordinationServiceGrpc;
import grovekeeper.GroveException.Code;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One TCP connection to one replica. It closes itself once the replica is silent or has lost its leader, which fails
 * its calls, so that they are retried elsewhere. It never reconnects; {@link Failover} replaces it.
 */
final class Connection {
    /** The flow-control window. It is fixed, so that the memory of a paused stream is known. */
    static final int WINDOW_BYTES = 1 << 20;

    private static final int PING_TICKS = 3;
    private static final int SILENCE_TICKS = 5;
    /** The slowest upload that is not mistaken for a dead connection, in bytes per tick: 128 kbit/s. */
    private static final int UPLOAD_RATE_MIN = 3_200;

    final Dialer dialer;
    final int endpoint;
    /** In nanoseconds. A ping that is unanswered for as long shows a congested or dead link. */
    final long pingInterval;

    final ManagedChannel channel;
    /** Completes with the reason for the closing. */
    final CompletableFuture<Failure> closed = new CompletableFuture<>();
    /** The size of the requests that have no response yet. */
    final AtomicLong unansweredBytes = new AtomicLong();

    /** True if the last answer to a ping took longer than {@link #pingInterval}. */
    volatile boolean wasPingLate;

    /** The unit of the time limits, in nanoseconds. */
    private final long tick;
    /** The client certificate as of just before the connection has read the TLS files, or null. */
    private final X509Certificate certificate;

    private final AtomicBoolean isPinging = new AtomicBoolean();
    private volatile long pingedAt;
    private volatile boolean isEstablished;
    /** The ticks since the last ping or received byte. Only the event loop counts, so a pause of the JVM is one tick. */
    private volatile int silentTicks;

    Connection(Dialer dialer, int endpoint, long tick, InetSocketAddress address) {
        this.dialer = dialer;
        this.endpoint = endpoint;
        this.tick = tick;
        pingInterval = PING_TICKS * tick;
        pingedAt = System.nanoTime() - pingInterval;
        certificate = dialer.certificate();
        channel = dialer.channelTo(endpoint, address)
                .flowControlWindow(WINDOW_BYTES)
                .channelFactory(() -> new ObservedSocket())
                .build();
    }

    /** Reports every received byte, whereas gRPC shows only complete messages. */
    private final class ObservedSocket extends NioSocketChannel {
        @Override
        protected int doReadBytes(ByteBuf buffer) throws Exception {
            silentTicks = 0;
            return super.doReadBytes(buffer);
        }

        @Override
        protected void doClose() throws Exception {
            super.doClose();
            // Until then, the first call reports the cause, such as a TLS error.
            if (isEstablished) {
                abandon("the connection was closed");
            }
        }
    }

    void onEstablished() {
        isEstablished = true;
    }

    /** Reads the TLS files again, and closes the connection if they have another certificate. Returns true in that case. */
    boolean abandonIfCertificateChanged() {
        if (certificate == null) {
            return false;
        }
        dialer.tls.context();
        if (certificate.equals(dialer.certificate())) {
            return false;
        }
        abandon("the client certificate was replaced");
        return true;
    }

    boolean isCongested() {
        return isPinging.get() && System.nanoTime() - pingedAt > pingInterval;
    }

    /** Checks the replica, because a call is slow. Returns the nanoseconds until the next ping is due. */
    long ping() {
        long untilDue = pingedAt + pingInterval - System.nanoTime();
        if (untilDue > 0 || !isEstablished || isPinging.getAndSet(true)) {
            return untilDue > 0 ? untilDue : pingInterval;
        }
        long at = System.nanoTime();
        pingedAt = at;
        silentTicks = 0;
        // Any replica that runs answers GetServerInfo at once. Only a replica that has a leader answers Sync.
        var info = GetServerInfoRequest.getDefaultInstance();
        var sync = SyncRequest.newBuilder()
                .setPath("/")
                .setCall(dialer.credentials.latest().options());
        new Rpc<>(this, CoordinationServiceGrpc.getGetServerInfoMethod(), info, null, failure -> {
            wasPingLate = isCongested();
            isPinging.set(false);
        });
        new Rpc<>(this, CoordinationServiceGrpc.getSyncMethod(), sync.build(), null, failure -> {
            if (failure != null && failure.code() == Code.CONNECTIONLOSS) {
                abandon(failure.detail());
            }
        });
        countSilence(at);
        return pingInterval;
    }

    private void countSilence(long ping) {
        dialer.lifecycle.onEventLoop(tick, () -> {
            if (!isPinging.get() || pingedAt != ping || closed.isDone()) {
                return;
            }
            int ticks = silentTicks + 1;
            silentTicks = ticks;
            // The ping may be behind a large request. That is believed while the endpoint accepts other connections.
            boolean mayBeUploading = (System.nanoTime() - ping) / tick < unansweredBytes.get() / UPLOAD_RATE_MIN;
            if (ticks == 2 && mayBeUploading) {
                dialer.dial(endpoint, tick).thenAccept(probe -> {
                    silentTicks = 0;
                    probe.abandon("the probe is complete");
                });
            } else if (ticks >= SILENCE_TICKS) {
                abandon("no response for " + NANOSECONDS.toMillis(ticks * tick) + " ms after a ping");
            }
            countSilence(ping);
        });
    }

    void abandon(String reason) {
        if (closed.complete(Failure.of(Code.CONNECTIONLOSS, "", dialer.endpoints.get(endpoint) + ": " + reason))) {
            channel.shutdownNow();
        }
    }
}
