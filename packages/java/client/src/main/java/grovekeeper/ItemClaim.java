package grovekeeper;

import static grove.v1.RecipeServiceGrpc.*;

import grove.v1.Recipe.*;
import grovekeeper.GroveException.Code;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/** A claim on the next item of a queue. TakeItem is repeated like Hold, so the waiting and the renewal are those of a lock. */
final class ItemClaim extends Claim {
    /** The number of characters that the cluster keeps of an error. */
    private static final int ERROR_MAX = 200;

    /** The response that granted the item. Renewals omit its data. */
    volatile TakeItemResponse item;
    /** The end of the processing timeout, measured from the grant. */
    volatile Moment overdueAt = Moment.now().plusMillis(Deadline.NEVER.toMillis());

    /** Has the maximum of attempts and the processing timeout. */
    private final TakeItemRequest limits;
    /** Has the options of the backoff, and no token, so that it hands the item back. */
    private final ReleaseItemRequest backoff;
    /** The release that reports how the attempt has ended. The first outcome wins; without one, the item is handed back. */
    private final AtomicReference<ReleaseItemRequest> outcome = new AtomicReference<>();

    ItemClaim(Core core, String path, TakeItemRequest limits, ReleaseItemRequest backoff, Deadline deadline)
            throws InterruptedException {
        super(core, path, HoldRequest.getDefaultInstance(), deadline);
        this.limits = limits;
        this.backoff = backoff;
        core.itemClaims.add(this);
        // A closed client sends no ordinary release, so the claim remains for Core to release.
        released.thenRun(() -> {
            if (!core.lifecycle.isClosed()) {
                core.itemClaims.remove(this);
            }
        });
    }

    /** Makes the release count as a failed attempt, unless the client is closed. */
    void fail(String error) {
        if (!core.lifecycle.isClosed()) {
            var failure = backoff.toBuilder().setError(error.substring(0, Math.min(error.length(), ERROR_MAX)));
            outcome.compareAndSet(null, failure.setToken(item.getToken()).build());
        }
    }

    void handBack() {
        outcome.compareAndSet(null, backoff);
    }

    @Override
    Reply sendHold(Calls calls, int waitMs, Deadline deadline) throws InterruptedException {
        var take = limits.toBuilder()
                .setPath(request.getPath())
                .setId(request.getId())
                .setToken(request.getToken())
                .setWaitMs(waitMs);
        var answer = send(calls, getTakeItemMethod(), take.build(), deadline);
        if (answer == null) {
            return null;
        }
        TakeItemResponse taken = answer.response();
        core.requests.observe(taken);
        int timeoutMs = limits.getProcessingTimeoutMs();
        if (request.getToken() == 0 && taken.getState() == HoldState.HOLD_STATE_HELD) {
            item = taken;
            overdueAt = timeoutMs == 0 ? overdueAt : Moment.now().plusMillis(timeoutMs);
        }
        // The cluster caps valid_ms at the processing deadline, but a renewal extends all locks of the client.
        // The session's validity therefore applies, and overdueAt enforces the deadline.
        long sessionMs = core.session.validUntil.remaining().toMillis();
        var held = HoldResponse.newBuilder()
                .setState(taken.getState())
                .setToken(taken.getToken())
                .setValidMs(Math.max(taken.getValidMs(), timeoutMs == 0 ? 0 : (int) sessionMs))
                .setNextCallMs(taken.getNextCallMs())
                .setReason(taken.getReason())
                .setZnode(taken.getZnode())
                .setZxid(taken.getZxid());
        return new Reply(held.build(), answer.rpc().sent);
    }

    @Override
    void sendRelease(Deadline deadline) throws InterruptedException {
        var release = Objects.requireNonNullElse(outcome.get(), backoff).toBuilder()
                .setPath(request.getPath())
                .setId(request.getId());
        var answer = send(core.queueing, getReleaseItemMethod(), release.build(), deadline);
        if (answer != null) {
            core.requests.observe(answer.response());
        }
    }

    /** Removes the item and applies {@code ops} in one write, after the client's running writes. */
    void complete(List<Op> ops, Deadline deadline) throws InterruptedException {
        var completion = CompleteItemRequest.newBuilder()
                .setPath(request.getPath())
                .setId(request.getId())
                .setToken(item.getToken())
                .setItem(item.getItem());
        ops.forEach(op -> op.encoder.accept(completion.addPartsBuilder(), core.chroot.absolute(op.path)));
        core.settleWrites(deadline);
        // Only the application's own operations depend on its other locks.
        try (var write = ops.isEmpty() ? null : core.guard.beginWrite(path)) {
            var call = options.toBuilder().setLockSessionId(write == null ? 0 : write.lockSessionId);
            core.requests.write(
                    getCompleteItemMethod(), completion.build(), path, call.build(), deadline, this::sendRelease);
            onReleased();
        } catch (GroveException e) {
            if (e.code() == Code.LOCKEXPIRED || e.code() == Code.SESSIONEXPIRED) {
                throw GroveException.of(Code.LOCKLOST, path, "the item was not completed: " + e.getMessage());
            }
            throw e;
        }
    }
}
