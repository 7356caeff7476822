package grovekeeper.spring;

import grovekeeper.Lock;

/** Reports a change of this instance's {@link Leadership}. The events alternate, starting with {@link Granted}. */
public sealed interface LeadershipEvent {
    /** Returns the candidacy. */
    Leadership leadership();

    /** Returns the lock of the term, which has the fencing token. */
    Lock term();

    /** This instance has become the leader. If a listener throws, the instance resigns and campaigns again. */
    record Granted(Leadership leadership, Lock term) implements LeadershipEvent {}

    /** The term and its jobs have ended. Unless the term was lost, the next one begins after the listeners have returned. */
    record Revoked(Leadership leadership, Lock term) implements LeadershipEvent {}
}
