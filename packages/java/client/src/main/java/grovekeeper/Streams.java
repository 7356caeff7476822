package grovekeeper;

import java.util.*;
import java.util.concurrent.locks.ReentrantLock;

/** What a client's subscriptions share, so that their cost does not grow with their number: memory and a timer. */
final class Streams {
    /** The limit for the unread responses of all streams. */
    static final long UNREAD_BYTES_MAX = 16 << 20;
    /** A smaller backlog is always kept, because a suspended stream's cursor ages. */
    private static final int SUSPENSION_BYTES_MIN = 16 << 10;

    /** The first streams have a quick heartbeat, because a proxy can route each to another replica. The others rely on pings. */
    private static final int QUICK_STREAMS = 8;

    private static final int QUICK_HEARTBEAT_MS = 500;
    private static final int SLOW_HEARTBEAT_MS = 20_000;

    /** Guards the fields of this object and of all its subscriptions. */
    final ReentrantLock lock = new ReentrantLock();

    long unreadBytes;
    /** The {@code nanoTime} of the last response of any stream. */
    long heardAt;

    private final Lifecycle lifecycle;
    private final Set<Subscription<?, ?>> all = new HashSet<>();
    private final Set<Subscription<?, ?>> quick = new HashSet<>();
    private boolean isChecking;

    Streams(Lifecycle lifecycle) {
        this.lifecycle = lifecycle;
    }

    void locked(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }

    /** Returns the heartbeat interval for the subscription's next stream, in milliseconds. */
    int add(Subscription<?, ?> subscription) {
        all.add(subscription);
        if (quick.size() < QUICK_STREAMS) {
            quick.add(subscription);
        }
        checkLater();
        return quick.contains(subscription) ? QUICK_HEARTBEAT_MS : SLOW_HEARTBEAT_MS;
    }

    void remove(Subscription<?, ?> subscription) {
        all.remove(subscription);
        quick.remove(subscription);
    }

    void reopen(long delay, Runnable open) {
        lifecycle.onEventLoop(
                delay, () -> Thread.ofVirtual().name("grove-stream").start(open));
    }

    /** Suspends the streams that were read least recently, until the unread responses are within the limit. */
    void limitMemory() {
        while (unreadBytes > UNREAD_BYTES_MAX) {
            var idlest = all.stream()
                    .filter(each -> each.unreadBytes >= SUSPENSION_BYTES_MIN && each.unreadBytes < unreadBytes)
                    .min(Comparator.comparingLong(each -> each.readAt));
            if (idlest.isEmpty()) {
                return;
            }
            idlest.get().suspend();
        }
    }

    private void checkLater() {
        if (isChecking || all.isEmpty()) {
            return;
        }
        isChecking = true;
        long since = System.nanoTime();
        lifecycle.onEventLoop(
                Deadline.TICK / 2,
                () -> locked(() -> {
                    // A pause of the JVM does not count in full.
                    long elapsed = Math.min(System.nanoTime() - since, Deadline.TICK);
                    List.copyOf(all).forEach(each -> each.checkSilence(elapsed));
                    isChecking = false;
                    checkLater();
                }));
    }

    void close() {
        locked(() -> List.copyOf(all).forEach(Subscription::stop));
    }
}
