package conformance;

import static conformance.Output.object;

import com.google.gson.JsonObject;
import grovekeeper.Op;
import grovekeeper.WorkQueue;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** A take whose handler waits for the request that ends it. */
final class HeldItem implements AutoCloseable {
    private final RuntimeException rejection = new IllegalStateException("rejected by the test");
    private final CompletableFuture<Object> taken = new CompletableFuture<>();
    private final CompletableFuture<Request> command = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Thread worker;

    HeldItem(WorkQueue queue, Request request) {
        worker = Thread.ofPlatform().daemon().unstarted(() -> run(queue, request));
    }

    /** Returns the response, once the handler has an item. */
    Object take() throws Exception {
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
                item.whenLost().thenRun(() -> {
                    Output.write("handle", request.id(), "event", "lost");
                    if (Main.CLOSED.contains(request.number("client"))) {
                        close();
                    }
                });
                taken.complete(object("data", item.data(), "attempt", item.attempt()));
                obey(command.get(), item);
            });
            if (!hasItem) {
                throw new Handles.Busy();
            }
        } catch (ExecutionException | InterruptedException | RuntimeException e) {
            taken.completeExceptionally(e);
            if (!e.equals(rejection) && !(e instanceof InterruptedException)) {
                ended.completeExceptionally(e);
            }
        }
        ended.complete(null);
    }

    private void obey(Request request, WorkQueue.Item item) {
        switch (request.text("op")) {
            case "reject" -> throw rejection;
            case "handBack" -> item.handBack();
            default ->
                request.optionalText("create").ifPresent(path -> item.onCompletion(Op.create(path, new byte[0])));
        }
    }

    /** Ends the handler as the request says, and returns after the take has ended. */
    void end(Request request) {
        if (request.text("op").equals("cancelTake")) {
            worker.interrupt();
        } else {
            command.complete(request);
        }
        if (ended.handle((result, error) -> error).join() instanceof RuntimeException error) {
            throw error;
        }
    }

    /** Ends a handler whose client was closed. */
    @Override
    public void close() {
        command.complete(new Request(new JsonObject()));
    }
}
