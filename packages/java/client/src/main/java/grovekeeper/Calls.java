package grovekeeper;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.protobuf.Message;
import grove.v1.Coordination.CallOptions;
import grovekeeper.GroveException.Code;
import io.grpc.MethodDescriptor;
import java.util.function.Consumer;

/** Sends a request until a replica gives a result that a retry cannot change. Every request must be idempotent. */
final class Calls {
    /** How long the first attempt waits at a responsive replica. Later ones wait longer, so that slow work completes. */
    static final long ATTEMPT_LIMIT = SECONDS.toNanos(2);

    final Failover failover;
    /** The {@code nanoTime} of the last success. */
    volatile long succeededAt = System.nanoTime();

    private final Credentials credentials;
    private final ClientObserver observer;

    /** The first response of an attempt. A stream continues in {@code rpc}. */
    record Answer<R>(R response, Rpc<R> rpc) {}

    Calls(Failover failover, Credentials credentials, ClientObserver observer) {
        this.observer = observer;
        this.failover = failover;
        this.credentials = credentials;
    }

    <Q extends Message, R> Answer<R> send(MethodDescriptor<Q, R> method, Q request, Deadline deadline)
            throws InterruptedException {
        return send(method, request, CallOptions.getDefaultInstance(), deadline, failure -> {});
    }

    /** {@code onFailure} learns how each attempt that was sent has failed, and may throw to prevent a retry. */
    <Q extends Message, R> Answer<R> send(
            MethodDescriptor<Q, R> method,
            Q request,
            CallOptions options,
            Deadline deadline,
            Consumer<Failure> onFailure)
            throws InterruptedException {
        long began = System.nanoTime();
        String outcome = "INTERRUPTED";
        try {
            var answer = retry(method, request, options, deadline, onFailure);
            outcome = "OK";
            succeededAt = System.nanoTime();
            return answer;
        } catch (GroveException e) {
            outcome = e.code().name();
            throw e;
        } finally {
            observer.onCall(method.getBareMethodName(), outcome, System.nanoTime() - began);
        }
    }

    private <Q extends Message, R> Answer<R> retry(
            MethodDescriptor<Q, R> method,
            Q request,
            CallOptions options,
            Deadline deadline,
            Consumer<Failure> onFailure)
            throws InterruptedException {
        Failure previous = null;
        for (int stalls = 0, rejections = 0; ; ) {
            Credentials.Login login = null;
            Rpc<R> rpc = null;
            try {
                if (previous != null && previous.code() == Code.THROTTLEDOP) {
                    deadline.sleep(MILLISECONDS.toNanos(Math.max(50, previous.retryAfterMs())));
                }
                login = credentials.current(deadline);
                rpc = start(failover.connection(deadline), method, request, options, login);
                R response = rpc.next(deadline, waitOf(request) + (ATTEMPT_LIMIT << Math.min(stalls, 3)));
                failover.onSuccess();
                return new Answer<>(response, rpc);
            } catch (InterruptedException e) {
                if (rpc != null) {
                    rpc.cancel();
                    onFailure.accept(Failure.CLOSED);
                }
                throw e;
            } catch (GroveException e) {
                if (rpc != null) {
                    abort(rpc, e.failure);
                    onFailure.accept(e.failure);
                }
                if (e.code() == Code.TIMEOUT && previous != null) {
                    throw GroveException.of(Code.TIMEOUT, "", e.failure.detail() + ". The last error was " + previous);
                }
                boolean hasNewLogin = e.code() == Code.AUTHFAILED
                        && rpc != null
                        && rejections++ < 2
                        && (rpc.connection.abandonIfCertificateChanged() || credentials.replace(login, deadline));
                if (!e.failure.isRetryable() && !hasNewLogin) {
                    throw e;
                }
                stalls += e.code() == Code.OPERATIONTIMEOUT ? 1 : 0;
                previous = e.failure;
                observer.onRetry(method.getBareMethodName(), e.code().name());
            }
        }
    }

    /** Returns the nanoseconds for which a request asks the replica to wait. */
    private static long waitOf(Message request) {
        var field = request.getDescriptorForType().findFieldByName("wait_ms");
        return field == null ? 0 : MILLISECONDS.toNanos((Integer) request.getField(field));
    }

    /** Ends a failed attempt, and leaves its replica if the failure is the replica's or the connection's. */
    void abort(Rpc<?> rpc, Failure failure) {
        rpc.cancel();
        switch (failure.code()) {
            case CONNECTIONLOSS, OUTCOMEUNKNOWN, WRONGCLUSTER -> rpc.connection.abandon(failure.detail());
            case TIMEOUT, CLOSED, OPERATIONTIMEOUT -> rpc.connection.ping();
            default -> failover.onSuccess();
        }
    }

    /** Puts the credentials into the request's field {@code call}. The session requests lack it, and use a header. */
    @SuppressWarnings("unchecked")
    private static <Q extends Message, R> Rpc<R> start(
            Connection connection,
            MethodDescriptor<Q, R> method,
            Q request,
            CallOptions options,
            Credentials.Login login) {
        var field = request.getDescriptorForType().findFieldByName("call");
        if (field == null) {
            return new Rpc<>(connection, method, request, login.authorization(), failure -> {});
        }
        CallOptions call = options.toBuilder().mergeFrom(login.options()).build();
        return new Rpc<>(
                connection,
                method,
                (Q) request.toBuilder().setField(field, call).build(),
                null,
                failure -> {});
    }
}
