package grovekeeper;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import grove.v1.Coordination.*;
import grove.v1.CoordinationServiceGrpc;
import grovekeeper.GroveException.Code;
import io.grpc.MethodDescriptor;
import java.security.SecureRandom;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** Gives a client's unary calls their guarantees: a write takes effect once, and a read never returns an older state. */
final class Requests {
    /** How long a zxid serves as the one before a write's first attempt. Request IDs are retained for at least 30 s. */
    private static final long RECENT_MS = 10_000;

    private static final SecureRandom RANDOM = new SecureRandom();

    final Calls calls;
    final Chroot chroot;
    final AtomicLong highestZxid = new AtomicLong();

    /** A release with Hold reports no zxid, so reads are linearizable until one that started after the last one has ended. */
    private final AtomicLong lockChanges = new AtomicLong();

    private final AsyncCalls asyncCalls;
    private final AtomicLong lockChangesSeen = new AtomicLong();
    /** One for each write whose caller has given up, and which could still take effect. */
    private final Set<Settlement> abandoned = ConcurrentHashMap.newKeySet();

    /** Until then, {@code highestZxid} is recent. Only a unary success counts, because a stream or an error may be stale. */
    private volatile Moment recentUntil = Moment.now();

    /** A call after which a write can no longer take effect. */
    interface Settlement {
        void send(Deadline deadline) throws InterruptedException;
    }

    Requests(Calls calls, Chroot chroot, AsyncCalls asyncCalls) {
        this.asyncCalls = asyncCalls;
        this.chroot = chroot;
        this.calls = calls;
    }

    void observe(Message response) {
        observe((Long) response.getField(response.getDescriptorForType().findFieldByName("zxid")));
    }

    private void observe(long zxid) {
        highestZxid.accumulateAndGet(zxid, Math::max);
    }

    private void observeRecent(Message response, Moment began) {
        observe(response);
        recentUntil = recentUntil.orLater(began.plusMillis(RECENT_MS));
    }

    /**
     * Returns the zxid for a write that is about to be sent through {@code via}. Without a connection, it waits for one,
     * because the zxid would otherwise age during an outage in which nothing was sent.
     */
    long recentZxid(Calls via, Deadline deadline) throws InterruptedException {
        if (recentUntil.hasPassed() || !via.failover.isConnected()) {
            var request = SyncRequest.newBuilder().setPath("/").build();
            var answer = via.send(CoordinationServiceGrpc.getSyncMethod(), request, deadline);
            observeRecent(answer.response(), answer.rpc().sent);
        }
        return highestZxid.get();
    }

    /** Returns a zxid that includes everything that the client has written or seen, also by acquiring a lock. */
    long seenZxid(Deadline deadline) throws InterruptedException {
        settleAbandonedWrites(deadline);
        if (lockChanges.get() > lockChangesSeen.get()) {
            var request = SyncRequest.newBuilder().setPath("/").build();
            read(CoordinationServiceGrpc.getSyncMethod(), request, CallOptions.getDefaultInstance(), deadline);
        }
        return highestZxid.get();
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
            observeRecent(answer.response(), answer.rpc().sent);
            lockChangesSeen.accumulateAndGet(changes, Math::max);
        }
        return answer;
    }

    /** Sends a write with the same request ID and preceding zxid in all attempts. {@code path} is for the error message. */
    <Q extends Message, R extends Message> R write(
            MethodDescriptor<Q, R> method, Q request, String path, CallOptions options, Deadline deadline)
            throws InterruptedException {
        byte[] random = new byte[16];
        RANDOM.nextBytes(random);
        ByteString id = ByteString.copyFrom(random);
        CallOptions call = options.toBuilder().setRequestId(id).build();
        return write(method, request, path, call, deadline, limit -> useUp(id, limit));
    }

    /** Sends a write that has its ID already. */
    <Q extends Message, R extends Message> R write(
            MethodDescriptor<Q, R> method,
            Q request,
            String path,
            CallOptions options,
            Deadline deadline,
            Settlement settlement)
            throws InterruptedException {
        settleAbandonedWrites(deadline);
        CallOptions call = options.toBuilder()
                .setZxidBeforeFirstAttempt(recentZxid(calls, deadline))
                .build();
        Moment began = Moment.now();
        // Is true while an attempt that has ended may still take effect.
        var isOpen = new AtomicBoolean();
        try {
            R response = calls.send(method, request, call, deadline, failure -> {
                        observe(failure.zxid());
                        if (failure.leavesOutcomeOpen()) {
                            isOpen.set(true);
                        }
                    })
                    .response();
            isOpen.set(false);
            observeRecent(response, began);
            return response;
        } catch (GroveException e) {
            if (!isOpen.get() || e.failure.isDefinite()) {
                isOpen.set(false);
                throw e;
            }
            throw GroveException.of(
                    Code.OUTCOMEUNKNOWN,
                    path,
                    "the write may have been applied; read the znode to find out. The cause was " + e.getMessage());
        } finally {
            if (isOpen.get()) {
                abandoned.add(settlement);
            }
        }
    }

    /**
     * A multi that changes nothing uses up a write's request ID. If the write was first, the cluster rejects the multi instead.
     * Once that ID is evicted, the write's own zxid makes the cluster refuse it.
     */
    private void useUp(ByteString id, Deadline deadline) throws InterruptedException {
        var check = MultiPart.newBuilder().setCheck(CheckRequest.newBuilder().setPath(chroot.absolute("/")));
        var request = MultiRequest.newBuilder().addParts(check).build();
        var options = CallOptions.newBuilder().setRequestId(id).build();
        observe(calls.send(CoordinationServiceGrpc.getMultiMethod(), request, options, deadline, failure -> {})
                .response());
    }

    /** Makes the outcome of each abandoned write final, so that it cannot overtake a later call. */
    void settleAbandonedWrites(Deadline deadline) throws InterruptedException {
        asyncCalls.awaitGivenUp(deadline);
        for (var settlements = abandoned.iterator(); settlements.hasNext(); settlements.remove()) {
            try {
                settlements.next().send(deadline);
            } catch (GroveException e) {
                if (!e.failure.isDefinite() && e.code() != Code.NOAUTH && e.code() != Code.OUTCOMEUNKNOWN) {
                    throw e;
                }
                observe(e.failure.zxid());
            }
        }
    }
}
