package grovekeeper.spring;

import java.util.concurrent.CompletableFuture;
import org.slf4j.LoggerFactory;

/** Stops a lifecycle bean on a thread of its own, so that Spring's timeout per shutdown phase limits the wait. */
final class Stopping {
    private Stopping() {}

    interface Work {
        void run() throws InterruptedException;
    }

    static CompletableFuture<Void> begin(Work work) {
        var stopped = new CompletableFuture<Void>();
        Thread.ofPlatform().name("grove-stop").daemon().start(() -> {
            try {
                work.run();
            } catch (InterruptedException e) {
                LoggerFactory.getLogger(Stopping.class).warn("The shutdown was interrupted", e);
            } finally {
                stopped.complete(null);
            }
        });
        return stopped;
    }
}
