package grovekeeper;

import static org.junit.jupiter.api.Assertions.*;

import com.google.protobuf.Any;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.grpc.protobuf.StatusProto;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FailureTest {
    private static Failure decode(String reason, String message, Map<String, String> metadata, String... retryAfterMs) {
        var info = ErrorInfo.newBuilder()
                .setDomain("grove")
                .setReason(reason)
                .putAllMetadata(metadata)
                .build();
        var error = StatusProto.toStatusException(Status.newBuilder()
                .setCode(2)
                .setMessage(message)
                .addDetails(Any.pack(info))
                .build());
        for (String delay : retryAfterMs) {
            error.getTrailers().put(Failure.RETRY_AFTER_MS, delay);
        }
        return Failure.decode(error.getStatus(), error.getTrailers(), new Chroot("/app"));
    }

    @Test
    void retriesExactlyIfTheReplicaSendsADelay() {
        assertTrue(decode("OUTCOMEUNKNOWN", "any text", Map.of(), "100").isRetryable());
        assertFalse(decode("OUTCOMEUNKNOWN", "any text", Map.of()).isRetryable());
    }

    @Test
    void reportsPathsWithinTheChrootAndKeepsUnknownNames() {
        assertEquals(
                "NOAUTH: /a: denied",
                decode("NOAUTH", "NOAUTH: /app/a: denied", Map.of("path", "/app/a"))
                        .toString());
        assertEquals(
                "OTHER: NEWERROR: text",
                decode("NEWERROR", "NEWERROR: text", Map.of()).toString());
    }
}
