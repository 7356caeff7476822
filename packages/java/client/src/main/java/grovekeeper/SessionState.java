package grovekeeper;

/** The state of the session that owns a client's ephemeral znodes. Each {@link Lock} has its own session and validity. */
public enum SessionState {
    /** The session is open and confirmed. */
    CONNECTED,
    /** The connection was lost. The session is still valid. */
    CONNECTING,
    /** The session was not confirmed in time. Do not rely on its ephemeral znodes until it is connected again. */
    SUSPENDED,
    /** The session has ended, and its ephemeral znodes are gone. The client opens a new session. */
    EXPIRED,
    /** The client was closed. */
    CLOSED
}
