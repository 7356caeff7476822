package grovekeeper;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import grove.v1.Coordination.*;
import grove.v1.CoordinationServiceGrpc;
import grovekeeper.GroveException.Code;
import io.grpc.MethodDescriptor;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** Gives a client's unary calls their guarantees: a write takes effect once, and a read never returns an older state. */
final class Requests {
    /** A write is not resent after this time, which is well within the retention of request IDs. */
    private static final Duration RESEND_LIMIT = Duration.ofSeconds(60);

    private static final SecureRandom RANDOM = new SecureRandom();

    final Calls calls;
    final Chroot chroot;
    final AtomicLong highestZxid = new AtomicLong();

    /** Hold reports no zxid, so reads are linearizable until one that started after the last change of a lock has ended. */
    private final AtomicLong lockChanges = new AtomicLong();

    private final AtomicLong lockChangesSeen = new AtomicLong();
    /** The request IDs of the writes whose callers have given up, and which could still take effect. */
    private final Set<ByteString> abandoned = ConcurrentHashMap.newKeySet();

    Requests(Calls calls, Chroot chroot) {
        this.chroot = chroot;
        this.calls = calls;
    }

    void observe(Message response) {
        observe((Long) response.getField(response.getDescriptorForType().findFieldByName("zxid")));
    }

    private void observe(long zxid) {
        highestZxid.accumulateAndGet(zxid, Math::max);
    }

    void onLockChange() {
        lockChanges.incrementAndGet();
    }

    /** Starts a read or a stream. */
    <Q extends Message, R extends Message> Calls.Answer<R> read(
            MethodDescriptor<Q, R> method, Q request, CallOptions options, Deadline deadline)
            throws InterruptedException {
        settleAbandonedWrites(deadline);
        long changes = lockChanges.get();
        var call = options.toBuilder().setMinZxid(Math.max(options.getMinZxid(), highestZxid.get()));
        if (changes > lockChangesSeen.get()) {
            call.setConsistency(Consistency.CONSISTENCY_LINEARIZABLE);
        }
        var answer = calls.send(method, request, call.build(), deadline, failure -> observe(failure.zxid()));
        observe(answer.response());
        if (method.getType().serverSendsOneMessage()) {
            lockChangesSeen.accumulateAndGet(changes, Math::max);
        }
        return answer;
    }

    /** Sends a write with one request ID for all attempts. {@code path} is for the error message. */
    <Q extends Message, R extends Message> R write(
            MethodDescriptor<Q, R> method, Q request, String path, CallOptions options, Deadline deadline)
            throws InterruptedException {
        settleAbandonedWrites(deadline);
        byte[] random = new byte[16];
        RANDOM.nextBytes(random);
        ByteString id = ByteString.copyFrom(random);
        // Is set once an attempt has ended in a way that allows it to take effect.
        var resendUntil = new AtomicReference<Moment>();
        try {
            R response = calls.send(
                            method,
                            request,
                            options.toBuilder().setRequestId(id).build(),
                            deadline,
                            failure -> {
                                observe(failure.zxid());
                                if (failure.leavesOutcomeOpen()) {
                                    resendUntil.compareAndSet(null, Moment.now().plusMillis(RESEND_LIMIT.toMillis()));
                                    deadline.shortenTo(resendUntil.get().remaining());
                                }
                            })
                    .response();
            resendUntil.set(null);
            observe(response);
            return response;
        } catch (GroveException e) {
            if (resendUntil.get() == null || e.failure.isDefinite()) {
                resendUntil.set(null);
                throw e;
            }
            throw GroveException.of(
                    Code.OUTCOMEUNKNOWN,
                    path,
                    "the write may have been applied; read the znode to find out. The cause was " + e.getMessage());
        } finally {
            if (resendUntil.get() != null) {
                abandoned.add(id);
            }
        }
    }

    /**
     * Makes the outcome of each abandoned write final, so that it cannot overtake a later call. A multi that changes nothing
     * uses up the write's request ID. If the write was first, the cluster rejects the multi instead.
     */
    void settleAbandonedWrites(Deadline deadline) throws InterruptedException {
        for (var ids = abandoned.iterator(); ids.hasNext(); ids.remove()) {
            var check =
                    MultiPart.newBuilder().setCheck(CheckRequest.newBuilder().setPath(chroot.absolute("/")));
            var request = MultiRequest.newBuilder().addParts(check).build();
            var options = CallOptions.newBuilder().setRequestId(ids.next()).build();
            try {
                observe(calls.send(CoordinationServiceGrpc.getMultiMethod(), request, options, deadline, failure -> {})
                        .response());
            } catch (GroveException e) {
                if (!e.failure.isDefinite() && e.code() != Code.NOAUTH && e.code() != Code.OUTCOMEUNKNOWN) {
                    throw e;
                }
                observe(e.failure.zxid());
            }
        }
    }
}
