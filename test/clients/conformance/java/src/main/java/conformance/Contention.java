package conformance;

import grovekeeper.GroveClient;
import grovekeeper.Lock;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The operation {@code contend}. */
final class Contention {
    private Contention() {}

    static Object run(GroveClient client, String path, int waiters) throws InterruptedException, ExecutionException {
        var holders = new AtomicInteger();
        var lastToken = new AtomicLong();
        Callable<Boolean> turn = () -> {
            try (Lock lock = client.lock(path)) {
                boolean overlaps = holders.incrementAndGet() > 1;
                overlaps |= lastToken.getAndSet(lock.token()) >= lock.token();
                Thread.sleep(1);
                holders.decrementAndGet();
                return overlaps;
            }
        };
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            int overlaps = 0;
            for (Future<Boolean> result : threads.invokeAll(Collections.nCopies(waiters, turn))) {
                overlaps += result.get() ? 1 : 0;
            }
            return Output.object("acquired", waiters, "overlaps", overlaps);
        } finally {
            threads.shutdown();
        }
    }
}
