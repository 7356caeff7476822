package grovekeeper;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import com.google.protobuf.Message;
import grovekeeper.GroveException.Code;
import io.grpc.*;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** One attempt of a unary call or a stream, on one connection. The event loop passes its responses straight to the caller. */
final class Rpc<R> extends ClientCall.Listener<R> {
    final Connection connection;
    final Moment sent = Moment.now();
    /** Completes with the reason for the end of a stream. */
    final CompletableFuture<Failure> ended = new CompletableFuture<>();
    /** Receives the responses of a stream after the first, on the event loop. */
    volatile Consumer<R> onResponse;

    private final ClientCall<?, R> call;
    private final boolean isStream;
    private final Consumer<Failure> onEnd;
    /** The first response, or an empty element after a failure. */
    private final BlockingQueue<Optional<R>> responses = new LinkedBlockingQueue<>();

    private final AtomicBoolean isCancelled = new AtomicBoolean();
    private int unansweredBytes;
    private R result;
    private volatile Failure failure;

    /** Starts the call. {@code authorization} is a header or null. {@code onEnd} receives null after a success. */
    <Q extends Message> Rpc(
            Connection connection,
            MethodDescriptor<Q, R> method,
            Q request,
            String authorization,
            Consumer<Failure> onEnd) {
        this.connection = connection;
        this.onEnd = onEnd;
        isStream = !method.getType().serverSendsOneMessage();
        unansweredBytes = request.getSerializedSize();
        connection.unansweredBytes.addAndGet(unansweredBytes);
        // If the caller is itself serving a gRPC call, that call's cancellation must not look like a lost connection.
        Context previous = Context.ROOT.attach();
        try {
            ClientCall<Q, R> started = connection.channel.newCall(method, CallOptions.DEFAULT);
            call = started;
            onEventLoop(() -> {
                started.start(this, connection.dialer.headers(authorization));
                started.request(1);
                started.sendMessage(request);
                started.halfClose();
            });
        } finally {
            Context.ROOT.detach(previous);
        }
    }

    @Override
    public void onMessage(R response) {
        onAnswered();
        if (!isStream) {
            result = response;
        } else if (onResponse == null) {
            responses.add(Optional.of(response));
        } else {
            onResponse.accept(response);
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        onAnswered();
        if (isCancelled.get()) {
            failure = Failure.CLOSED;
        } else if (!status.isOk() || isStream || result == null) {
            Failure decoded = Failure.decode(status, trailers, connection.dialer.chroot);
            failure = decoded.code() == Code.CONNECTIONLOSS ? connection.closed.getNow(decoded) : decoded;
        }
        responses.add(failure == null ? Optional.of(result) : Optional.empty());
        onEnd.accept(failure);
        ended.complete(failure);
    }

    private void onAnswered() {
        connection.unansweredBytes.addAndGet(-unansweredBytes);
        unansweredBytes = 0;
    }

    /**
     * Returns the first response, and pings the replica while it is late. Gives up after {@code limit} nanoseconds even if
     * the pings are answered, because a proxy can route the calls of one connection to different replicas.
     */
    R next(Deadline deadline, long limit) throws InterruptedException {
        // The time for which the response has been awaited on an uncongested link.
        long waited = 0;
        long checkedAt = System.nanoTime();
        Optional<R> response = responses.poll();
        while (response == null) {
            // A pause of the JVM does not count in full.
            long elapsed = Math.min(System.nanoTime() - checkedAt, 2 * connection.pingInterval);
            checkedAt = System.nanoTime();
            if (connection.isCongested()) {
                deadline.onCongestion(elapsed);
            } else {
                waited += elapsed;
            }
            // Pings overtake the rest of a large request, so a slow upload is a series of late answers with short gaps.
            if (connection.wasPingLate && !isStream) {
                waited = Math.min(waited, connection.pingInterval);
            }
            if (waited >= limit) {
                throw GroveException.of(Code.OPERATIONTIMEOUT, "", "the replica answers pings, but not this call");
            }
            long untilPing = waited < connection.pingInterval ? connection.pingInterval - waited : connection.ping();
            response = responses.poll(deadline.slice(untilPing), NANOSECONDS);
        }
        return response.orElseThrow(() -> GroveException.of(failure));
    }

    void requestNext() {
        onEventLoop(() -> call.request(1));
    }

    void cancel() {
        if (!isCancelled.getAndSet(true)) {
            onEventLoop(() -> call.cancel("the caller no longer waits", null));
        }
    }

    /** Uses the call. From another thread, each step would wake the event loop again. A closed client's loop rejects all work. */
    private void onEventLoop(Runnable use) {
        try {
            connection.dialer.lifecycle.eventLoop.execute(() -> {
                try {
                    use.run();
                } catch (RejectedExecutionException closed) {
                    fail(Failure.CLOSED);
                } catch (RuntimeException | Error e) {
                    Lifecycle.LOG.error("A call could not be sent", e);
                    fail(Failure.of(Code.OTHER, "", "the call could not be sent: " + e));
                }
            });
        } catch (RejectedExecutionException closed) {
            fail(Failure.CLOSED);
        }
    }

    private void fail(Failure cause) {
        failure = cause;
        responses.add(Optional.empty());
    }
}
