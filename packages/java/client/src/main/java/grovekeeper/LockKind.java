package grovekeeper;

import grove.v1.Recipe.HoldKind;
import grove.v1.Recipe.HoldRequest;

/** Determines who may hold a lock at the same time. Different kinds on one path wait for each other. */
public final class LockKind {
    /** One holder. */
    public static final LockKind EXCLUSIVE = new LockKind(HoldKind.HOLD_KIND_EXCLUSIVE, 0);
    /** Any number of readers, while no writer holds the lock or is ahead in the queue. */
    public static final LockKind READ = new LockKind(HoldKind.HOLD_KIND_READ, 0);
    /** One writer, and no readers. */
    public static final LockKind WRITE = new LockKind(HoldKind.HOLD_KIND_WRITE, 0);

    static final LockKind INSTANCE = new LockKind(HoldKind.HOLD_KIND_INSTANCE, 0);

    final HoldRequest request;

    private LockKind(HoldKind kind, int permits) {
        this(HoldRequest.newBuilder().setKind(kind).setPermits(permits));
    }

    private LockKind(HoldRequest.Builder request) {
        this.request = request.build();
    }

    /** Up to {@code permits} holders. */
    public static LockKind semaphore(int permits) {
        return new LockKind(HoldKind.HOLD_KIND_SEMAPHORE, permits);
    }

    /**
     * Returns this kind with lock nodes that kazoo waits for, whereas Curator does by default. Grove's own locks wait for each
     * other with either naming. Missing parents become persistent znodes. A semaphore fails with {@code BADARGUMENTS}.
     */
    public LockKind withKazooNaming() {
        return new LockKind(request.toBuilder().setKazooNaming(true));
    }
}
