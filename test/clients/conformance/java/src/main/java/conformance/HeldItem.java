package conformance;

import static conformance.Output.object;

import grovekeeper.WorkQueue;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** A take whose handler waits until the item is released or rejected. */
final class HeldItem implements AutoCloseable {
    private final RuntimeException rejection = new IllegalStateException("the item was rejected");
    private final CompletableFuture<Object> taken = new CompletableFuture<>();
    private final CompletableFuture<Boolean> isAccepted = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** Returns the response, once the handler has an item. */
    Object take(WorkQueue queue, Request request) throws Exception {
        var worker = new Thread(() -> run(queue, request));
        worker.setDaemon(true);
        worker.start();
        try {
            return taken.get();
        } catch (InterruptedException e) {
            worker.interrupt();
            worker.join();
            throw e;
        } catch (ExecutionException e) {
            throw (Exception) e.getCause();
        }
    }

    private void run(WorkQueue queue, Request request) {
        try {
            boolean hasItem = queue.tryTake(request.duration("timeoutMs").orElse(Duration.ofDays(1)), item -> {
                item.whenLost().thenRun(() -> Output.write("handle", request.id(), "event", "lost"));
                taken.complete(object("data", item.data(), "attempt", item.attempt()));
                if (!isAccepted.get()) {
                    throw rejection;
                }
            });
            if (!hasItem) {
                throw new Handles.Busy();
            }
        } catch (ExecutionException | InterruptedException | RuntimeException e) {
            if (!e.equals(rejection)) {
                taken.completeExceptionally(e);
                ended.completeExceptionally(e);
            }
        }
        ended.complete(null);
    }

    void end(boolean accepts) {
        isAccepted.complete(accepts);
        if (ended.handle((result, error) -> error).join() instanceof RuntimeException error) {
            throw error;
        }
    }

    @Override
    public void close() {
        end(true);
    }
}
