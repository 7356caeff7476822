package grovekeeper;

import static grove.v1.RecipeServiceGrpc.getEnterBarrierMethod;
import static grove.v1.RecipeServiceGrpc.getLeaveBarrierMethod;

import grove.v1.Recipe.*;

/** A membership of a double barrier. EnterBarrier is repeated like Hold, so the waiting and the renewal are those of a lock. */
final class BarrierClaim extends Claim {
    private final int members;
    /** Is 0 until the group has formed. */
    private volatile long group;

    BarrierClaim(Core core, String path, int members, Deadline deadline) throws InterruptedException {
        super(core, path, HoldRequest.getDefaultInstance(), deadline);
        this.members = members;
    }

    @Override
    Reply sendHold(Calls calls, int waitMs, Deadline deadline) throws InterruptedException {
        var enter = EnterBarrierRequest.newBuilder()
                .setPath(request.getPath())
                .setId(request.getId())
                .setToken(request.getToken())
                .setMembers(members)
                .setWaitMs(waitMs);
        var answer = send(calls, getEnterBarrierMethod(), enter.build(), deadline);
        if (answer == null) {
            return null;
        }
        EnterBarrierResponse entered = answer.response();
        group = Math.max(group, entered.getGroup());
        var held = HoldResponse.newBuilder()
                .setState(entered.getState())
                .setToken(entered.getToken())
                .setValidMs(entered.getValidMs())
                .setNextCallMs(entered.getNextCallMs())
                .setReason(entered.getReason())
                .setZnode(entered.getZnode())
                .setZxid(entered.getZxid());
        return new Reply(held.build(), answer.rpc().sent);
    }

    @Override
    void sendRelease(Deadline deadline) throws InterruptedException {
        var answer = send(core.queueing, getLeaveBarrierMethod(), leaving(1), deadline);
        if (answer != null) {
            core.requests.observe(answer.response());
        }
    }

    /** Returns true if the whole group has left within {@code waitMs}. The call has no session, so it outlasts the client's. */
    boolean awaitGroup(int waitMs, Deadline deadline) throws InterruptedException {
        var left = core.queueing
                .send(getLeaveBarrierMethod(), leaving(waitMs), deadline)
                .response();
        core.requests.observe(left);
        return left.getRemaining() == 0;
    }

    private LeaveBarrierRequest leaving(int waitMs) {
        return LeaveBarrierRequest.newBuilder()
                .setPath(request.getPath())
                .setId(request.getId())
                .setGroup(group)
                .setWaitMs(waitMs)
                .build();
    }
}
