package grovekeeper;

import grove.v1.Coordination.MultiPart;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * The operations of {@link Znodes} as futures, with the same guarantees. A client's calls take effect one at a time, in
 * the order in which they were made, and a failed call does not stop later ones. A write depends on the locks that the client
 * holds when the method is called, and their release waits for it.
 *
 * <p>A method blocks only while 10,000 calls or 20 MB are queued. Futures complete on virtual threads,
 * in any order, and a callback may block. Cancelling a future, or completing it as {@code orTimeout} does, gives the call up:
 * a write then takes effect before the client's next call, or never.
 */
public final class AsyncZnodes {
    private final Znodes znodes;
    private final boolean isOrdered;

    AsyncZnodes(Znodes znodes, boolean isOrdered) {
        this.znodes = znodes;
        this.isOrdered = isOrdered;
    }

    /** Returns a view for independent calls. It runs up to 32 at a time, in any order. */
    public AsyncZnodes unordered() {
        return new AsyncZnodes(znodes, false);
    }

    /** See {@link Znodes#get(String)}. */
    public CompletableFuture<Node> get(String path) {
        return read(view -> view.get(path));
    }

    /** See {@link Znodes#exists(String)}. */
    public CompletableFuture<Optional<Stat>> exists(String path) {
        return read(view -> view.exists(path));
    }

    /** See {@link Znodes#children(String)}. */
    public CompletableFuture<List<String>> children(String path) {
        return read(view -> view.children(path));
    }

    /** See {@link Znodes#subtree(String)}. */
    public CompletableFuture<Znodes.Subtree> subtree(String path) {
        return read(view -> view.subtree(path));
    }

    /** See {@link Znodes#countDescendants(String)}. */
    public CompletableFuture<Long> countDescendants(String path) {
        return read(view -> view.countDescendants(path));
    }

    /** See {@link Znodes#getAcl(String)}. */
    public CompletableFuture<Znodes.NodeAcl> getAcl(String path) {
        return read(view -> view.getAcl(path));
    }

    /** See {@link Znodes#create(String, byte[], CreateOption...)}. */
    public CompletableFuture<String> create(String path, byte[] data, CreateOption... options) {
        byte[] copy = data.clone();
        CreateOption[] chosen = options.clone();
        return write(path, copy.length, view -> view.create(path, copy, chosen));
    }

    /** See {@link Znodes#set(String, byte[])}. */
    public CompletableFuture<Stat> set(String path, byte[] data) {
        byte[] copy = data.clone();
        return write(path, copy.length, view -> view.set(path, copy));
    }

    /** See {@link Znodes#set(String, byte[], int)}. */
    public CompletableFuture<Stat> set(String path, byte[] data, int version) {
        byte[] copy = data.clone();
        return write(path, copy.length, view -> view.set(path, copy, version));
    }

    /** See {@link Znodes#put(String, byte[], CreateOption...)}. */
    public CompletableFuture<Stat> put(String path, byte[] data, CreateOption... options) {
        byte[] copy = data.clone();
        CreateOption[] chosen = options.clone();
        return write(path, copy.length, view -> view.put(path, copy, chosen));
    }

    /** See {@link Znodes#compareAndPut(String, long, byte[], CreateOption...)}. */
    public CompletableFuture<Stat> compareAndPut(String path, long mzxid, byte[] data, CreateOption... options) {
        byte[] copy = data.clone();
        CreateOption[] chosen = options.clone();
        return write(path, copy.length, view -> view.compareAndPut(path, mzxid, copy, chosen));
    }

    /** See {@link Znodes#update(String, UnaryOperator, CreateOption...)}. {@code change} runs in the call's turn, so it must not wait for a later call. */
    public CompletableFuture<Node> update(String path, UnaryOperator<byte[]> change, CreateOption... options) {
        CreateOption[] chosen = options.clone();
        return write(path, 0, view -> view.update(path, change, chosen));
    }

    /** See {@link Znodes#delete(String)}. */
    public CompletableFuture<Void> delete(String path) {
        return write(path, 0, view -> {
            view.delete(path);
            return null;
        });
    }

    /** See {@link Znodes#delete(String, int)}. */
    public CompletableFuture<Void> delete(String path, int version) {
        return write(path, 0, view -> {
            view.delete(path, version);
            return null;
        });
    }

    /** See {@link Znodes#deleteSubtree(String)}. */
    public CompletableFuture<Void> deleteSubtree(String path) {
        return write(path, 0, view -> {
            view.deleteSubtree(path);
            return null;
        });
    }

    /** See {@link Znodes#setAcl(String, List, int)}. */
    public CompletableFuture<Stat> setAcl(String path, List<Acl> acl, int aversion) {
        List<Acl> copy = List.copyOf(acl);
        return write(path, 0, view -> view.setAcl(path, copy, aversion));
    }

    /** See {@link Znodes#multi}. */
    public CompletableFuture<List<Node>> multi(Op... ops) {
        Op[] copy = ops.clone();
        long bytes = 0;
        for (Op op : copy) {
            var part = MultiPart.newBuilder();
            op.encoder.accept(part, op.path);
            bytes += part.build().getSerializedSize();
        }
        return write(copy.length == 0 ? "/" : copy[0].path, bytes, view -> view.multi(copy));
    }

    private <T> CompletableFuture<T> read(AsyncCalls.Body<T> body) {
        return znodes.core.asyncCalls.submit(znodes, isOrdered, null, 0, body);
    }

    private <T> CompletableFuture<T> write(String path, long bytes, AsyncCalls.Body<T> body) {
        return znodes.core.asyncCalls.submit(znodes, isOrdered, Objects.requireNonNull(path, "path"), bytes, body);
    }
}
