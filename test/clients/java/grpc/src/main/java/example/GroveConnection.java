package example;

import com.google.protobuf.ByteString;
import grove.v1.Coordination.CallOptions;
import grove.v1.CoordinationServiceGrpc;
import grove.v1.CoordinationServiceGrpc.CoordinationServiceBlockingStub;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/** Makes unary calls with failover. Safe for use by several threads. */
public final class GroveConnection implements AutoCloseable {
    private static final long ATTEMPT_TIMEOUT_MS = 2_000;
    private static final long RETRY_DELAY_MS = 100;
    /** Must be shorter than the time for which Grove retains request IDs. */
    private static final long CALL_TIMEOUT_MS = 30_000;
    /** Grove's messages can exceed gRPC's default limit of 4 MiB. */
    private static final int MESSAGE_BYTES_MAX = 128 << 20;

    private final SecureRandom random = new SecureRandom();
    private final List<ManagedChannel> channels;
    private volatile int current;

    /** @param headers sent with every call, such as {@code authorization} and {@code grove-cluster-id} */
    public GroveConnection(List<String> endpoints, ChannelCredentials credentials, Metadata headers) {
        channels = endpoints.stream()
                .map(endpoint -> Grpc.newChannelBuilder(endpoint, credentials)
                        .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                        .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                        .build())
                .toList();
    }

    /**
     * Runs {@code rpc} on one replica after another until it succeeds or fails permanently. Every attempt gets the same request ID in its
     * options, so a write takes effect at most once. After OUTCOMEUNKNOWN, a write can still take effect, even after later calls.
     */
    public <T> T call(BiFunction<CoordinationServiceBlockingStub, CallOptions, T> rpc) throws GroveException, InterruptedException {
        byte[] requestId = new byte[16];
        random.nextBytes(requestId);
        CallOptions options = CallOptions.newBuilder().setRequestId(ByteString.copyFrom(requestId)).build();
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CALL_TIMEOUT_MS);
        boolean mayApply = false;
        while (true) {
            int index = current;
            var stub = CoordinationServiceGrpc.newBlockingStub(channels.get(index));
            try {
                return rpc.apply(stub.withDeadlineAfter(ATTEMPT_TIMEOUT_MS, TimeUnit.MILLISECONDS), options);
            } catch (StatusRuntimeException failure) {
                GroveException error = GroveException.from(failure);
                mayApply |= error.mayApply();
                if (!error.isRetryable() || System.nanoTime() - deadline > 0) {
                    throw mayApply && !error.isDefinite() ? error.asUnknownOutcome() : error;
                }
                current = (index + 1) % channels.size();
                Thread.sleep(Math.max(RETRY_DELAY_MS, error.retryAfterMs()));
            }
        }
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
