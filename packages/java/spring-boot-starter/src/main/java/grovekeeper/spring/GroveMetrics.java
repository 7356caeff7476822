package grovekeeper.spring;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import grovekeeper.ClientObserver;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Records the client's activity. No tag contains a path, so the number of series is bounded. */
final class GroveMetrics implements ClientObserver, MeterBinder {
    private static final String WAIT = "grove.locks.wait";
    private static final String LOST = "grove.locks.lost";

    /** A registry is bound instead of injected, so that its own dependencies may use the client. */
    private final List<MeterRegistry> registries = new CopyOnWriteArrayList<>();

    private final AtomicInteger held = new AtomicInteger();

    @Override
    public void bindTo(MeterRegistry registry) {
        // An alert on the first loss needs a series that starts at zero.
        registry.counter(LOST);
        registry.timer(WAIT);
        registry.gauge("grove.locks.held", held);
        registries.add(registry);
    }

    @Override
    public void onCall(String method, String outcome, long nanos) {
        for (MeterRegistry registry : registries) {
            registry.timer("grove.calls", "method", method, "outcome", outcome).record(nanos, NANOSECONDS);
        }
    }

    @Override
    public void onRetry(String method, String reason) {
        for (MeterRegistry registry : registries) {
            registry.counter("grove.retries", "method", method, "reason", reason)
                    .increment();
        }
    }

    @Override
    public void onLockAcquired(long waitNanos) {
        held.incrementAndGet();
        registries.forEach(registry -> registry.timer(WAIT).record(waitNanos, NANOSECONDS));
    }

    @Override
    public void onLockEnded(boolean lost) {
        held.decrementAndGet();
        if (lost) {
            registries.forEach(registry -> registry.counter(LOST).increment());
        }
    }
}
