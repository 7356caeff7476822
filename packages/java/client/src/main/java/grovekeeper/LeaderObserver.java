package grovekeeper;

import grove.v1.Recipe.FollowHoldersRequest;
import grove.v1.Recipe.FollowHoldersResponse;
import grove.v1.RecipeServiceGrpc;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Follows the leader of an election. It can skip a very short term, and keeps the last known leader during an outage. */
public final class LeaderObserver implements AutoCloseable {
    private final Subscription<FollowHoldersRequest, FollowHoldersResponse> stream;
    private final Background follower;
    private volatile Optional<Leader> leader;

    /** Reads the current leader. */
    LeaderObserver(Znodes znodes, String path) throws InterruptedException {
        Core core = znodes.core;
        var request = FollowHoldersRequest.newBuilder()
                .setPath(znodes.absolute(path))
                .setLimit(1)
                .setHeartbeatIntervalMs(Subscription.HEARTBEAT_MS);
        stream = new Subscription<>(
                core.requests, RecipeServiceGrpc.getFollowHoldersMethod(), request::build, znodes.readOptions);
        follower = new Background(core.lifecycle);
        znodes.sync();
        leader = receive(znodes.deadline());
    }

    LeaderObserver follow(String path, Consumer<Optional<Leader>> listener) {
        var reported = new AtomicReference<Optional<Leader>>();
        Lifecycle.Task step = () -> {
            if (!leader.equals(reported.getAndSet(leader))) {
                Background.callListener(() -> listener.accept(leader));
            }
            leader = receive(follower.forever());
        };
        follower.start("observer of " + path, step, stream::cancel);
        return this;
    }

    private Optional<Leader> receive(Deadline deadline) throws InterruptedException {
        return stream.next(deadline).getHoldersList().stream()
                .findFirst()
                .map(holder -> new Leader(holder.getToken(), holder.getData().toByteArray()));
    }

    /** Returns the last known leader. */
    public Optional<Leader> leader() {
        return leader;
    }

    /** Stops following the election. */
    @Override
    public void close() {
        follower.stop();
        stream.cancel();
    }
}
