package grovekeeper;

import com.google.protobuf.ByteString;
import grove.v1.Coordination.*;
import grove.v1.CoordinationServiceGrpc;
import grovekeeper.GroveException.Code;
import java.time.Duration;
import java.util.*;

/**
 * Reports each change of a znode or subtree once, in order, through any outage. One thread at a time may read it, and any
 * thread may close it. It has no thread of its own, and a large backlog of events stays in the cluster.
 */
public final class Watch implements AutoCloseable {
    /** The kinds of change. A recursive watch does not report {@code CHILDREN}. */
    public enum Type {
        CREATED,
        DELETED,
        CHANGED,
        CHILDREN
    }

    /**
     * A change. {@code node} is the state after a creation or an update, unless the cluster no longer has that value. A watch
     * that starts at {@code cursor} continues after this event.
     */
    public record Event(Type type, String path, long zxid, Optional<Node> node, String cursor) {}

    private final Core core;
    private final Subscription<WatchRequest, WatchResponse> stream;
    private final Queue<WatchEvent> unread = new ArrayDeque<>();
    private final String root;

    Watch(Znodes znodes, String path, boolean recursive, String cursor, Deadline deadline) throws InterruptedException {
        core = znodes.core;
        root = znodes.absolute(path);
        ByteString start = ByteString.copyFrom(Base64.getDecoder().decode(cursor));
        stream = new Subscription<>(
                znodes,
                CoordinationServiceGrpc.getWatchMethod(),
                start,
                (after, heartbeatMs) -> WatchRequest.newBuilder()
                        .setPath(root)
                        .setRecursive(recursive)
                        .setWithData(true)
                        .setStartCursor(after)
                        .setBookmarkIntervalMs(heartbeatMs)
                        .build());
        accept(stream.open(deadline));
    }

    /**
     * Waits for the next event. After the code {@code COMPACTED}, read the current state and start a new watch. After {@code
     * NOAUTH}, you can call this method again, and the watch resumes where it has stopped.
     */
    public Event take() throws InterruptedException {
        return poll(Deadline.NEVER).orElseThrow();
    }

    /** Like {@link #take}, but returns nothing if no event arrives in time. */
    public Optional<Event> poll(Duration timeout) throws InterruptedException {
        var deadline = new Deadline(timeout, false, stream::isClosed);
        while (unread.isEmpty() && !stream.isClosed()) {
            try {
                accept(stream.next(deadline));
            } catch (GroveException e) {
                if (e.code() == Code.TIMEOUT) {
                    return Optional.empty();
                } else if (!core.isTemporaryRefusal(e)) {
                    throw e;
                }
                Lifecycle.LOG.warn("The watch of {} is retried in a second: {}", root, e.getMessage());
            }
        }
        if (stream.isClosed()) {
            throw GroveException.of(Failure.CLOSED);
        }
        WatchEvent event = unread.remove();
        String path = core.chroot.relative(event.getPath());
        Type type = Type.values()[event.getTypeValue() - 1];
        boolean hasNode = (type == Type.CREATED || type == Type.CHANGED) && !event.getDataAbsent();
        Optional<Node> node =
                hasNode ? Optional.of(new Node(path, event.getData(), event.getStat())) : Optional.empty();
        return Optional.of(new Event(type, path, event.getZxid(), node, format(event.getCursor())));
    }

    private void accept(WatchResponse response) {
        unread.addAll(response.getEventsList());
    }

    static String format(ByteString cursor) {
        return Base64.getEncoder().encodeToString(cursor.toByteArray());
    }

    /** Ends the watch. A thread that waits for an event gets an exception with the code {@code CLOSED}. */
    @Override
    public void close() {
        stream.close();
    }
}
