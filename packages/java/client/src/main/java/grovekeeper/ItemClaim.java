package grovekeeper;

import static grove.v1.RecipeServiceGrpc.*;

import grove.v1.Recipe.*;
import grovekeeper.GroveException.Code;
import java.util.List;

/** A claim on the next item of a queue. TakeItem is repeated like Hold, so the waiting and the renewal are those of a lock. */
final class ItemClaim extends Claim {
    /** The response that granted the item. Renewals omit its data. */
    volatile TakeItemResponse item;
    /** Is true once a handler has the item. Only then does a release count as a failed attempt. */
    volatile boolean isStarted;

    /** Has the options of the backoff. */
    private final ReleaseItemRequest backoff;

    ItemClaim(Core core, String path, ReleaseItemRequest backoff, Deadline deadline) throws InterruptedException {
        super(core, path, HoldRequest.getDefaultInstance(), deadline);
        this.backoff = backoff;
    }

    @Override
    Reply sendHold(Calls calls, int waitMs, Deadline deadline) throws InterruptedException {
        var take = TakeItemRequest.newBuilder()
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
        item = request.getToken() == 0 ? taken : item;
        var held = HoldResponse.newBuilder()
                .setState(taken.getState())
                .setToken(taken.getToken())
                .setValidMs(taken.getValidMs())
                .setNextCallMs(taken.getNextCallMs())
                .setReason(taken.getReason())
                .setZnode(taken.getZnode())
                .setZxid(taken.getZxid());
        return new Reply(held.build(), answer.rpc().sent);
    }

    @Override
    void sendRelease(Deadline deadline) throws InterruptedException {
        var release = backoff.toBuilder()
                .setPath(request.getPath())
                .setId(request.getId())
                .setToken(isStarted ? item.getToken() : 0);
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
