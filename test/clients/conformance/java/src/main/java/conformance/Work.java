package conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import grovekeeper.WorkQueue;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The worker calls, at most one per client. */
final class Work {
    private static final Map<Integer, Thread> THREADS = new ConcurrentHashMap<>();

    private Work() {}

    static void start(WorkQueue queue, Request request) {
        int client = request.number("client");
        THREADS.put(client, Thread.startVirtualThread(() -> {
            queue.work(
                    request.number("concurrency"),
                    request.duration("stopTimeoutMs").orElseThrow(),
                    _ -> Output.write("handle", client, "event", "workError"),
                    item -> handle(client, item));
            Output.write("handle", client, "event", "workEnded");
        }));
    }

    static void stop(Request request) throws InterruptedException {
        Thread thread = THREADS.get(request.number("client"));
        thread.interrupt();
        thread.join();
    }

    private static void handle(int client, WorkQueue.Item item) throws InterruptedException {
        Output.write("handle", client, "event", "job", "data", item.data(), "attempt", item.attempt());
        String data = new String(item.data(), UTF_8);
        if (data.startsWith("fail")) {
            throw new IllegalStateException("poison");
        } else if (data.startsWith("hang") && item.attempt() == 1) {
            // A join ignores interrupts.
            new CompletableFuture<Void>()
                    .completeOnTimeout(null, 60, TimeUnit.SECONDS)
                    .join();
        } else if (data.startsWith("wait")) {
            Thread.sleep(Long.MAX_VALUE);
        } else if (data.startsWith("slow")) {
            Thread.sleep(Duration.ofSeconds(1));
        }
    }
}
