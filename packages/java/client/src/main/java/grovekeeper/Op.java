package grovekeeper;

import com.google.protobuf.ByteString;
import grove.v1.Coordination.*;
import java.util.function.BiConsumer;

/** An operation of {@link Znodes#multi}. A version of {@link Znodes#ANY_VERSION} makes it unconditional. */
public final class Op {
    final String path;
    /** Receives the path in the cluster. */
    final BiConsumer<MultiPart.Builder, String> encoder;

    /** The lock that a check fences, or null. */
    Lock lock;

    private Op(String path, BiConsumer<MultiPart.Builder, String> encoder) {
        this.path = path;
        this.encoder = encoder;
    }

    /** Creates a znode. The result has its path and Stat. */
    public static Op create(String path, byte[] data, CreateOption... options) {
        CreateRequest request = CreateOption.request(path, data, options);
        return new Op(path, (part, at) -> part.setCreate(request.toBuilder().setPath(at)));
    }

    /** Replaces a znode's data. The result has its Stat. */
    public static Op set(String path, byte[] data, int version) {
        ByteString bytes = Node.bytesOf(data);
        return new Op(
                path,
                (part, at) ->
                        part.getSetDataBuilder().setPath(at).setData(bytes).setVersion(version));
    }

    /** Deletes a znode. */
    public static Op delete(String path, int version) {
        return new Op(path, (part, at) -> part.getDeleteBuilder().setPath(at).setVersion(version));
    }

    /** Fails the multi unless the znode exists with this version. */
    public static Op check(String path, int version) {
        return new Op(path, (part, at) -> part.getCheckBuilder().setPath(at).setVersion(version));
    }

    /** Fails the multi with {@link GroveException.NoNode} unless the lock node still exists. This makes a fenced write. */
    public static Op check(Lock lock) {
        Op op = check(lock.node(), Znodes.ANY_VERSION);
        op.lock = lock;
        return op;
    }

    /** Fails the multi if the znode exists. */
    public static Op checkNotExists(String path) {
        return new Op(path, (part, at) -> part.getCheckNotExistsBuilder().setPath(at));
    }

    /** Reads a znode, after the earlier operations. The result has its data and Stat. */
    public static Op get(String path) {
        return new Op(path, (part, at) -> part.getGetDataBuilder().setPath(at));
    }

    Node decode(MultiPartResult result, Chroot chroot) {
        return switch (result.getResultCase()) {
            case CREATE ->
                new Node(
                        chroot.relative(result.getCreate().getPath()),
                        ByteString.EMPTY,
                        result.getCreate().getStat());
            case SET_DATA ->
                new Node(path, ByteString.EMPTY, result.getSetData().getStat());
            default ->
                new Node(
                        path, result.getGetData().getData(), result.getGetData().getStat());
        };
    }
}
