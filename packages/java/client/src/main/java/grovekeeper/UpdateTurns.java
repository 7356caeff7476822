package grovekeeper;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;

/** Lets a client's updates of one znode take turns, because each conflict costs a log entry. Safety does not depend on it. */
final class UpdateTurns {
    /** A slower update no longer holds up the next one, for which its function may be waiting. */
    private static final long TURN_LIMIT = SECONDS.toNanos(1);

    private final Map<String, Turn> last = new ConcurrentHashMap<>();

    final class Turn implements AutoCloseable {
        private final String path;
        private final CountDownLatch ended = new CountDownLatch(1);
        /** The {@code nanoTime}, or null while the update waits. */
        private volatile Long beganAt;

        private Turn(String path) {
            this.path = path;
        }

        void await(Deadline deadline) throws InterruptedException {
            Turn previous = last.put(path, this);
            while (previous != null
                    && !previous.ended.await(deadline.slice(Deadline.TICK), NANOSECONDS)
                    && (previous.beganAt == null || System.nanoTime() - previous.beganAt < TURN_LIMIT)) {
                // The previous update is still waiting or running.
            }
            beganAt = System.nanoTime();
        }

        @Override
        public void close() {
            last.remove(path, this);
            ended.countDown();
        }
    }

    Turn of(String path) {
        return new Turn(path);
    }
}
