package grovekeeper.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import grovekeeper.GroveClient;
import grovekeeper.Lock;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.util.Assert;

/** Spring Integration's locks, in Grove. The registry remembers only held locks, so it has no cache to expire or evict. */
public final class GroveLockRegistry implements LockRegistry<GroveLockRegistry.KeyLock> {
    record Owner(Thread thread, String path) {}

    record Hold(Lock lock, int count) {}

    private interface Attempt {
        Optional<Lock> acquire() throws InterruptedException;
    }

    private final GroveClient client;
    private final String prefix;
    final Map<Owner, Hold> holds = new ConcurrentHashMap<>();

    /** Creates a registry whose locks are children of {@code root}. */
    public GroveLockRegistry(GroveClient client, String root) {
        this.client = client;
        prefix = root.endsWith("/") ? root : root + "/";
    }

    /** Returns the lock for a string, number, UUID or enum constant. Its znode is named by the URL-encoded key. */
    @Override
    public KeyLock obtain(Object key) {
        Assert.isTrue(
                key instanceof CharSequence || key instanceof Number || key instanceof UUID || key instanceof Enum,
                "the lock key may differ between processes; use a string, number, UUID or enum constant");
        Assert.hasLength(key.toString(), "the lock key is empty; use a name");
        String name = URLEncoder.encode(key.toString(), UTF_8);
        return new KeyLock(prefix + (name.matches("\\.\\.?") ? name.replace(".", "%2E") : name));
    }

    /** A fair, reentrant lock that belongs to a thread. All instances for one key are interchangeable. */
    public final class KeyLock implements java.util.concurrent.locks.Lock {
        private final String path;

        private KeyLock(String path) {
            this.path = path;
        }

        /** Returns the lock that this thread holds, for its fencing token, {@code isHeld} and {@code whenLost}. */
        public Lock held() {
            return hold().lock;
        }

        @Override
        public void lock() {
            acquireUninterruptibly(() -> Optional.of(client.lock(path)));
        }

        @Override
        public void lockInterruptibly() throws InterruptedException {
            acquire(() -> Optional.of(client.lock(path)));
        }

        @Override
        public boolean tryLock() {
            return acquireUninterruptibly(() -> client.tryLock(path, Duration.ZERO));
        }

        @Override
        public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
            return acquire(() -> client.tryLock(path, Duration.ofNanos(unit.toNanos(Math.max(0, time)))));
        }

        /** The outermost call releases the lock, and throws {@code GroveException.LockLost} if it was lost before. */
        @Override
        public void unlock() {
            Hold hold = hold();
            if (hold.count > 1) {
                holds.put(owner(), new Hold(hold.lock, hold.count - 1));
            } else {
                holds.remove(owner());
                hold.lock.close();
            }
        }

        @Override
        public Condition newCondition() {
            throw new UnsupportedOperationException("a distributed lock has no conditions; watch a znode instead");
        }

        private boolean acquire(Attempt attempt) throws InterruptedException {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            Hold hold = holds.get(owner());
            if (hold == null) {
                Optional<Lock> lock = attempt.acquire();
                lock.ifPresent(acquired -> holds.put(owner(), new Hold(acquired, 1)));
                return lock.isPresent();
            }
            Assert.state(hold.lock.isHeld(), () -> "the lock " + path + " was lost; stop the work, and unlock it");
            holds.put(owner(), new Hold(hold.lock, hold.count + 1));
            return true;
        }

        private boolean acquireUninterruptibly(Attempt attempt) {
            boolean wasInterrupted = false;
            try {
                while (true) {
                    try {
                        return acquire(attempt);
                    } catch (InterruptedException e) {
                        wasInterrupted = true;
                    }
                }
            } finally {
                if (wasInterrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }

        private Owner owner() {
            return new Owner(Thread.currentThread(), path);
        }

        private Hold hold() {
            Hold hold = holds.get(owner());
            if (hold == null) {
                throw new IllegalMonitorStateException(
                        "this thread does not hold " + path + "; use the thread that locked it");
            }
            return hold;
        }
    }
}
