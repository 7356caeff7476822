package grovekeeper;

import grove.v1.Coordination;
import java.time.Duration;
import java.time.Instant;

/** The metadata of a znode, as the manual's concepts define it. {@code ownerSessionId} is 0 unless the znode is ephemeral. */
public record Stat(
        long czxid,
        long mzxid,
        long pzxid,
        Instant created,
        Instant modified,
        int version,
        int cversion,
        int aversion,
        Kind kind,
        long ownerSessionId,
        Duration ttl,
        int dataLength,
        int numChildren) {
    /** The lifetime of a znode. */
    public enum Kind {
        PERSISTENT,
        EPHEMERAL,
        CONTAINER,
        TTL
    }

    static Stat of(Coordination.Stat stat) {
        Kind kind = Kind.values()[Math.max(0, Math.min(stat.getKindValue(), 4) - 1)];
        return new Stat(
                stat.getCzxid(),
                stat.getMzxid(),
                stat.getPzxid(),
                Instant.ofEpochMilli(stat.getCtimeMs()),
                Instant.ofEpochMilli(stat.getMtimeMs()),
                stat.getVersion(),
                stat.getCversion(),
                stat.getAversion(),
                kind,
                stat.getOwnerSessionId(),
                Duration.ofMillis(stat.getTtlMs()),
                stat.getDataLength(),
                stat.getNumChildren());
    }
}
