package grovekeeper;

import com.google.protobuf.Message;
import grove.v1.Coordination.CallOptions;
import grovekeeper.GroveException.Code;
import io.grpc.MethodDescriptor;
import java.util.concurrent.Future;
import java.util.function.Supplier;

/** A server stream that outlasts its connections. One thread at a time reads it, and any thread may close it. */
final class Subscription<Q extends Message, R extends Message> {
    /** A healthy stream is never silent for longer, so silence shows a faulty replica. */
    static final int HEARTBEAT_MS = 500;

    private final Core core;
    private final MethodDescriptor<Q, R> method;
    private final Supplier<Q> request;
    private final CallOptions options;
    private volatile Rpc<R> rpc;
    private volatile boolean isClosed;
    /** A stream is reopened on a worker thread, so that a reader with a short timeout makes progress too. */
    private Future<R> reopening;

    /** {@code request} is called for each new stream, and resumes after the last response. */
    Subscription(Znodes znodes, MethodDescriptor<Q, R> method, Supplier<Q> request) {
        core = znodes.core;
        options = znodes.readOptions;
        this.method = method;
        this.request = request;
    }

    boolean isClosed() {
        return isClosed || core.lifecycle.isClosed();
    }

    /** Returns the first response. */
    R open(Deadline deadline) throws InterruptedException {
        var answer = core.requests.read(method, request.get(), options, deadline);
        rpc = answer.rpc();
        if (isClosed) {
            rpc.cancel();
        }
        return answer.response();
    }

    /** Returns the next response. After a refusal, it tries again a second later. */
    R next(Deadline deadline) throws InterruptedException {
        while (true) {
            boolean wasReopening = reopening != null;
            try {
                R response = wasReopening ? deadline.await(reopening) : rpc.next(deadline, Calls.ATTEMPT_LIMIT);
                reopening = null;
                core.requests.observe(response);
                return response;
            } catch (GroveException e) {
                if (e.code() == Code.TIMEOUT || e.code() == Code.CLOSED) {
                    throw e;
                }
                // A stream ends when its token expires, and a new stream has a new token.
                boolean isRoutine = !wasReopening && (e.failure.isRetryable() || e.code() == Code.AUTHFAILED);
                if (!wasReopening) {
                    core.requests.calls.abort(rpc, e.failure);
                }
                reopen(isRoutine ? 0 : Background.RETRY_INTERVAL);
                if (!isRoutine) {
                    throw e;
                }
            }
        }
    }

    private void reopen(long delay) {
        reopening = core.lifecycle.workers.submit(() -> {
            var deadline = new Deadline(Deadline.NEVER, false, this::isClosed);
            deadline.sleep(delay);
            return open(deadline);
        });
    }

    void close() {
        isClosed = true;
        rpc.cancel();
    }
}
