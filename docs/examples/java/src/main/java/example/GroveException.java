package example;

import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import java.util.Set;

/** A failed call, decoded from its trailers. */
public final class GroveException extends Exception {
    /** Errors that a replica can return without looking up the request ID. */
    private static final Set<String> INCONCLUSIVE = Set.of(
            "AUTHFAILED", "NOAUTH", "SESSIONEXPIRED", "NOTREADONLY", "UNIMPLEMENTED", "WRONGCLUSTER", "OUTCOMEUNKNOWN");

    private final String name;
    /** Null if the call must not be retried. */
    private final String retryAfterMs;

    private GroveException(String name, String retryAfterMs, StatusRuntimeException cause) {
        super(name + " (" + cause.getStatus().getDescription() + ")", cause);
        this.name = name;
        this.retryAfterMs = retryAfterMs;
    }

    static GroveException from(StatusRuntimeException error) {
        String name = trailer(error, "grove-error");
        return name == null
                ? new GroveException(error.getStatus().getCode().name(), "100", error)
                : new GroveException(name, trailer(error, "grove-retry-after-ms"), error);
    }

    private static String trailer(StatusRuntimeException error, String name) {
        Metadata trailers = error.getTrailers();
        return trailers == null ? null : trailers.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
    }

    /** Returns Grove's error name, such as NONODE, or the gRPC status code if no replica responded. */
    public String name() {
        return name;
    }

    /** Returns true if the same request may succeed later or on another replica. A write may already have taken effect. */
    public boolean isRetryable() {
        return retryAfterMs != null;
    }

    /** Returns true if this error is the result of the operation itself, and therefore of every attempt with its request ID. */
    boolean isDefinite() {
        return !isRetryable() && !INCONCLUSIVE.contains(name);
    }

    /** Returns true if the attempt that failed with this error may have been applied, or may be applied later. */
    boolean mayApply() {
        return isRetryable() && !name.equals("THROTTLEDOP");
    }

    GroveException asUnknownOutcome() {
        return new GroveException("OUTCOMEUNKNOWN", retryAfterMs, (StatusRuntimeException) getCause());
    }

    long retryAfterMs() {
        return Long.parseLong(retryAfterMs);
    }
}
