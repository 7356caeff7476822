package grovekeeper;

import com.google.protobuf.Message;
import grove.v1.Coordination.CallOptions;
import grovekeeper.GroveException.Code;
import io.grpc.MethodDescriptor;
import java.util.function.Supplier;

/** A server stream that outlasts its connections. One thread at a time reads it, and any thread may cancel it. */
final class Subscription<Q extends Message, R extends Message> {
    /** A healthy stream is never silent for longer, so silence shows a faulty replica. */
    static final int HEARTBEAT_MS = 500;

    private final Requests requests;
    private final MethodDescriptor<Q, R> method;
    private final Supplier<Q> request;
    private final CallOptions options;
    private volatile Rpc<R> rpc;

    /** {@code request} is called for each new stream, and resumes after the last response. */
    Subscription(Requests requests, MethodDescriptor<Q, R> method, Supplier<Q> request, CallOptions options) {
        this.requests = requests;
        this.method = method;
        this.request = request;
        this.options = options;
    }

    /** Returns the next response. After an exception, the next call tries again. */
    R next(Deadline deadline) throws InterruptedException {
        Rpc<R> current = rpc;
        if (current != null) {
            try {
                R response = current.next(deadline, Calls.ATTEMPT_LIMIT);
                requests.observe(response);
                return response;
            } catch (GroveException e) {
                if (e.code() == Code.TIMEOUT || e.code() == Code.CLOSED) {
                    throw e;
                }
                // A new stream renews an expired token, and reports any error that persists.
                rpc = null;
                requests.calls.abort(current, e.failure);
            }
        }
        var answer = requests.read(method, request.get(), options, deadline);
        rpc = answer.rpc();
        return answer.response();
    }

    void cancel() {
        Rpc<R> current = rpc;
        rpc = null;
        if (current != null) {
            current.cancel();
        }
    }
}
