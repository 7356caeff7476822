package grovekeeper;

import com.google.protobuf.ByteString;
import grove.v1.Coordination;
import java.util.Objects;

/** An immutable copy of a znode. */
public final class Node {
    private final String path;
    private final ByteString data;
    private final Stat stat;

    Node(String path, ByteString data, Coordination.Stat stat) {
        this.path = path;
        this.data = data;
        this.stat = Stat.of(stat);
    }

    /** Copies the data of a write. */
    static ByteString bytesOf(byte[] data) {
        return ByteString.copyFrom(Objects.requireNonNull(data, "the data is null; pass an empty array for no data"));
    }

    /** Returns the path, relative to the client's chroot. */
    public String path() {
        return path;
    }

    /** Returns a copy of the data. Null data, which only ZooKeeper clients write, is empty. */
    public byte[] data() {
        return data.toByteArray();
    }

    /** Returns the data, decoded as UTF-8. */
    public String text() {
        return data.toStringUtf8();
    }

    /** Returns the metadata. */
    public Stat stat() {
        return stat;
    }

    @Override
    public String toString() {
        return path + " (version " + stat.version() + ")";
    }
}
