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

        var request = FollowHoldersRequest.newBuilder()
                .setPath(znodes.absolute(path))
                .setLimit(1)
                .setHeartbeatIntervalMs(Subscription.HEARTBEAT_MS);
        stream = new Subscription<>(znodes, RecipeServiceGrpc.getFollowHoldersMethod(), request::build);
        follower = new Background(znodes.core.lifecycle);
        znodes.sync();
        leader = leaderOf(stream.open(znodes.deadline()));
    }

    LeaderObserver follow(String path, Consumer<Optional<Leader>> listener) {
        var reported = new AtomicReference<Optional<Leader>>();
        Lifecycle.Task step = () -> {
            if (!leader.equals(reported.getAndSet(leader))) {
                Background.callListener(() -> listener.accept(leader));
            }
            leader = leaderOf(stream.next(follower.forever()));
        };
        follower.start("observer of " + path, step, () -> {});
        return this;
    }

    private static Optional<Leader> leaderOf(FollowHoldersResponse response) {
        return response.getHoldersList().stream()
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
        stream.close();
    }
}
