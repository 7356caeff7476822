package grovekeeper;

/** The state of the session that owns a client's locks, registrations and ephemeral znodes. */
public enum SessionState {
    /** The session is open and confirmed. */
    CONNECTED,
    /** The connection was lost. The session is still valid. */
    CONNECTING,
    /** The session was not confirmed in time. Do not rely on its ephemeral znodes until it is connected again. */
    SUSPENDED,
    /** The session has ended, and its locks and ephemeral znodes are lost. The client opens a new session. */
    EXPIRED,
    /** The client was closed. */
    CLOSED
}
