package grovekeeper;

import com.google.protobuf.ByteString;
import grove.v1.Recipe.FollowHoldersRequest;
import grove.v1.Recipe.FollowHoldersResponse;
import grove.v1.RecipeServiceGrpc;
import java.util.Optional;
import java.util.function.Consumer;

/** Follows the leader of an election. It can skip a very short term, and keeps the last known leader during an outage. */
public final class LeaderObserver implements AutoCloseable {
    private final Subscription<FollowHoldersRequest, FollowHoldersResponse> stream;
    private volatile Optional<Leader> leader;

    /** Reads the current leader. */
    LeaderObserver(Znodes znodes, String path) throws InterruptedException {
        stream = new Subscription<>(
                znodes,
                RecipeServiceGrpc.getFollowHoldersMethod(),
                ByteString.EMPTY,
                (_, heartbeatMs) -> FollowHoldersRequest.newBuilder()
                        .setPath(znodes.absolute(path))
                        .setLimit(1)
                        .setHeartbeatIntervalMs(heartbeatMs)
                        .build());
        znodes.sync();
        leader = leaderOf(stream.open(znodes.deadline()));
    }

    LeaderObserver follow(String path, Consumer<Optional<Leader>> listener) {
        Consumer<FollowHoldersResponse> onResponse = response -> {
            Optional<Leader> next = leaderOf(response);
            if (!next.equals(leader)) {
                leader = next;
                stream.callLater(() -> listener.accept(next));
            }
        };
        Optional<Leader> first = leader;
        stream.callLater(() -> listener.accept(first));
        stream.follow("observer of " + path, onResponse, refusal -> {});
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
        stream.close();
    }
}
