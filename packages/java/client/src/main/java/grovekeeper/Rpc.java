package grovekeeper;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import com.google.protobuf.Message;
import grovekeeper.GroveException.Code;
import io.grpc.*;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** One attempt of a unary call or a stream, on one connection. The event loop passes its responses straight to the caller. */
final class Rpc<R> extends ClientCall.Listener<R> {
    final Connection connection;
    final Moment sent = Moment.now();

    private final ClientCall<?, R> call;
    private final boolean isStream;
    private final Consumer<Failure> onEnd;
    /** The responses, and an empty element after a failure. */
    private final BlockingQueue<Optional<R>> responses = new LinkedBlockingQueue<>();

    private final AtomicBoolean isCancelled = new AtomicBoolean();
    private int unansweredBytes;
    private R result;
    private volatile Failure failure;
    /** The nanoseconds for which the next response has been awaited on an uncongested link. */
    private long waited;

    private long checkedAt = System.nanoTime();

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
            unlessClosed(() -> {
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
        result = response;
        if (isStream) {
            responses.add(Optional.of(response));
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
    }

    private void onAnswered() {
        connection.unansweredBytes.addAndGet(-unansweredBytes);
        unansweredBytes = 0;
    }

    /**
     * Returns the next response, and pings the replica while it is late. Gives up after {@code limit} nanoseconds even if
     * the pings are answered, because a proxy can route the calls of one connection to different replicas.
     */
    R next(Deadline deadline, long limit) throws InterruptedException {
        Optional<R> response = responses.poll(0, NANOSECONDS);
        while (response == null) {
            // Neither a pause of the JVM nor the time between a consumer's calls counts in full.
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
        waited = 0;
        checkedAt = System.nanoTime();
        if (isStream && response.isPresent()) {
            // Reading one message ahead leaves the backlog of a slow consumer with the replica.
            unlessClosed(() -> call.request(1));
        }
        return response.orElseThrow(() -> GroveException.of(failure));
    }

    void cancel() {
        if (!isCancelled.getAndSet(true)) {
            unlessClosed(() -> call.cancel("the caller no longer waits", null));
        }
    }

    /** Uses the call. Another thread may close the client at any time, and the event loop then rejects all work. */
    private void unlessClosed(Runnable use) {
        try {
            use.run();
        } catch (RejectedExecutionException closed) {
            failure = Failure.CLOSED;
            responses.add(Optional.empty());
        }
    }
}
