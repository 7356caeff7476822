package grovekeeper;

import java.util.OptionalInt;

/** A failed call. The errors that programs usually handle have subclasses, and {@link #code} distinguishes all. */
@SuppressWarnings("serial")
public class GroveException extends RuntimeException {
    /** The names of the manual's error reference, followed by the errors that only the client detects. */
    public enum Code {
        CONNECTIONLOSS,
        UNIMPLEMENTED,
        OPERATIONTIMEOUT,
        BADARGUMENTS,
        NONODE,
        NOAUTH,
        BADVERSION,
        NOCHILDRENFOREPHEMERALS,
        NODEEXISTS,
        NOTEMPTY,
        SESSIONEXPIRED,
        INVALIDACL,
        AUTHFAILED,
        NOTREADONLY,
        QUOTAEXCEEDED,
        THROTTLEDOP,
        COMPACTED,
        OUTCOMEUNKNOWN,
        LISTTOOLONG,
        DATATOOLARGE,
        WRONGCLUSTER,
        /** The write was not applied, because the locks that the client held when it began the write have expired. */
        LOCKEXPIRED,
        /** The time limit of a call has elapsed. If the call was a write, it has no effect. */
        TIMEOUT,
        /** The client or the watch is closed. */
        CLOSED,
        /** A lock, permit or leadership was lost. */
        LOCKLOST,
        /** An error that this version does not know. The message has its name. */
        OTHER
    }

    /** The znode does not exist or, for a create, its parent does not. */
    public static final class NoNode extends GroveException {
        private NoNode(Failure failure) {
            super(failure);
        }
    }

    /** The znode already exists. */
    public static final class NodeExists extends GroveException {
        private NodeExists(Failure failure) {
            super(failure);
        }
    }

    /** The znode has changed, so the condition of a write has failed. */
    public static final class BadVersion extends GroveException {
        private BadVersion(Failure failure) {
            super(failure);
        }
    }

    /** A write may or may not have been applied. The client's next successful read shows which. */
    public static final class OutcomeUnknown extends GroveException {
        private OutcomeUnknown(Failure failure) {
            super(failure);
        }
    }

    /** A lock, permit or leadership was lost, and another process may have it. */
    public static final class LockLost extends GroveException {
        private LockLost(Failure failure) {
            super(failure);
        }
    }

    final transient Failure failure;
    private final Code code;
    private final String path;
    private final int part;

    private GroveException(Failure failure) {
        super(failure.toString());
        this.failure = failure;
        code = failure.code();
        path = failure.path();
        part = failure.part();
    }

    static GroveException of(Code code, String path, String detail) {
        return of(Failure.of(code, path, detail));
    }

    static GroveException of(Failure failure) {
        return switch (failure.code()) {
            case NONODE -> new NoNode(failure);
            case NODEEXISTS -> new NodeExists(failure);
            case BADVERSION -> new BadVersion(failure);
            case OUTCOMEUNKNOWN -> new OutcomeUnknown(failure);
            case LOCKLOST -> new LockLost(failure);
            default -> new GroveException(failure);
        };
    }

    /** Returns the kind of error. */
    public Code code() {
        return code;
    }

    /** Returns the path of the affected znode, or an empty string. */
    public String path() {
        return path;
    }

    /** Returns the zero-based index of the operation that has failed a multi. */
    public OptionalInt part() {
        return part < 0 ? OptionalInt.empty() : OptionalInt.of(part);
    }
}
