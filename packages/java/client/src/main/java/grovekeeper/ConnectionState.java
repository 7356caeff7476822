package grovekeeper;

/** Whether a client can use its cluster. The names are Curator's. A quick failover does not change the state. */
public enum ConnectionState {
    /** The client has reached the cluster, and has not lost it since. */
    CONNECTED,
    /** No replica with a leader has served the client for 3 s, or a third of a shorter session timeout. Calls keep retrying. */
    SUSPENDED,
    /** The cluster is reachable again, after {@link #SUSPENDED} or {@link #LOST}. */
    RECONNECTED,
    /** The session has ended, or the outage has lasted for the session timeout. Assume that locks and ephemeral znodes are gone. */
    LOST,
    /** The client was closed. */
    CLOSED;

    /** Returns true for {@link #CONNECTED} and {@link #RECONNECTED}. */
    public boolean isConnected() {
        return this == CONNECTED || this == RECONNECTED;
    }
}
