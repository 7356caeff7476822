package example;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.util.Set;

/** A failed call, decoded from the details of its gRPC status. */
public final class GroveException extends Exception {
    /** Grove's error names, followed by the gRPC statuses of calls that got no response. */
    private static final Set<String> RETRYABLE = Set.of(
            "CONNECTIONLOSS", "OUTCOMEUNKNOWN", "OPERATIONTIMEOUT", "THROTTLEDOP",
            "UNAVAILABLE", "DEADLINE_EXCEEDED", "CANCELLED", "UNKNOWN", "INTERNAL");

    /** Errors that a replica can return without looking up the request ID. */
    private static final Set<String> INCONCLUSIVE = Set.of(
            "AUTHFAILED", "NOAUTH", "SESSIONEXPIRED", "NOTREADONLY", "UNIMPLEMENTED", "WRONGCLUSTER");

    private final String name;
    private final long retryAfterMs;
    private final boolean forbidsRetry;

    private GroveException(String name, long retryAfterMs, boolean forbidsRetry, StatusRuntimeException cause) {
        super(name + " (" + cause.getStatus().getDescription() + ")", cause);
        this.name = name;
        this.retryAfterMs = retryAfterMs;
        this.forbidsRetry = forbidsRetry;
    }

    static GroveException from(StatusRuntimeException error) {
        String name = error.getStatus().getCode().name();
        long retryAfterMs = 0;
        boolean forbidsRetry = false;
        try {
            for (Any detail : StatusProto.fromStatusAndTrailers(error.getStatus(), error.getTrailers()).getDetailsList()) {
                if (detail.is(ErrorInfo.class)) {
                    ErrorInfo info = detail.unpack(ErrorInfo.class);
                    name = info.getReason();
                    forbidsRetry = "false".equals(info.getMetadataMap().get("retryable"));
                } else if (detail.is(RetryInfo.class)) {
                    var delay = detail.unpack(RetryInfo.class).getRetryDelay();
                    retryAfterMs = delay.getSeconds() * 1_000 + delay.getNanos() / 1_000_000;
                }
            }
        } catch (InvalidProtocolBufferException malformed) {
            error.addSuppressed(malformed);
        }
        return new GroveException(name, retryAfterMs, forbidsRetry, error);
    }

    /** Returns Grove's error name, such as NONODE, or the gRPC status code if no replica responded. */
    public String name() {
        return name;
    }

    /** Returns true if the same request may succeed later or on another replica. A write may already have taken effect. */
    public boolean isRetryable() {
        return RETRYABLE.contains(name) && !forbidsRetry;
    }

    /** Returns true if this error is the result of the operation itself, and therefore of every attempt with its request ID. */
    boolean isDefinite() {
        return !RETRYABLE.contains(name) && !INCONCLUSIVE.contains(name);
    }

    /** Returns true if the attempt that failed with this error may have been applied, or may be applied later. */
    boolean mayApply() {
        return RETRYABLE.contains(name) && !name.equals("THROTTLEDOP");
    }

    GroveException asUnknownOutcome() {
        return new GroveException("OUTCOMEUNKNOWN", 0, forbidsRetry, (StatusRuntimeException) getCause());
    }

    long retryAfterMs() {
        return retryAfterMs;
    }
}
