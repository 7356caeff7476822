package example;

import com.google.gson.Gson;
import com.google.gson.reflect.TypeToken;
import com.google.protobuf.ByteString;
import grove.v1.Coordination.CallOptions;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.NameResolverRegistry;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** A channel that is replaced after a failure. Each thread needs its own GroveConnection. */
public final class GroveConnection implements AutoCloseable {
    /** The deadline of one attempt, and the longest silence of a watch. */
    public static final long DEADLINE_MS = 1_500;
    /** Must be shorter than the time for which Grove retains request IDs. */
    private static final long CALL_TIMEOUT_MS = 30_000;

    static {
        NameResolverRegistry.getDefaultRegistry().register(new ReplicaListResolver());
    }

    private final SecureRandom random = new SecureRandom();
    private final Supplier<ManagedChannel> open;
    private final Metadata headers;
    private ManagedChannel channel;

    /**
     * @param endpoints the replicas, or the one address of a load balancer
     * @param headers sent with every call, such as {@code authorization} and {@code grove-cluster-id}
     */
    public GroveConnection(List<String> endpoints, ChannelCredentials credentials, Metadata headers) {
        String target = "replicas:///" + String.join(",", endpoints);
        String serviceConfig = resource(endpoints.size() > 1 ? "/service_config.json" : "/service_config_one_address.json");
        this.headers = headers;
        open = () -> openChannel(target, credentials, serviceConfig);
        channel = open.get();
    }

    /** Connects to GROVE_ENDPOINTS with the files in GROVE_TLS_CA, GROVE_TLS_CERT and GROVE_TLS_KEY, or in plaintext without a CA. */
    public static GroveConnection fromEnvironment() throws IOException {
        ChannelCredentials credentials = System.getenv("GROVE_TLS_CA") == null
                ? InsecureChannelCredentials.create()
                : TlsChannelCredentials.newBuilder()
                        .trustManager(new File(variable("GROVE_TLS_CA")))
                        .keyManager(new File(variable("GROVE_TLS_CERT")), new File(variable("GROVE_TLS_KEY")))
                        .build();
        return new GroveConnection(List.of(variable("GROVE_ENDPOINTS").split(",")), credentials, new Metadata());
    }

    private static String variable(String name) {
        return Objects.requireNonNull(System.getenv(name), name + " is not set");
    }

    static ManagedChannel openChannel(String target, ChannelCredentials credentials, String serviceConfig) {
        return Grpc.newChannelBuilder(target, credentials)
                .defaultServiceConfig(new Gson().fromJson(serviceConfig, new TypeToken<Map<String, ?>>() {}))
                .disableServiceConfigLookUp()
                .keepAliveTime(10, TimeUnit.SECONDS)
                .keepAliveTimeout(5, TimeUnit.SECONDS)
                .keepAliveWithoutCalls(true)
                .maxInboundMessageSize(128 << 20)
                .build();
    }

    private static String resource(String name) {
        try (InputStream file = GroveConnection.class.getResourceAsStream(name)) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }

    /** Returns the current channel. */
    public Channel channel() {
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /**
     * Repeats {@code attempt}, which must set a deadline, until it succeeds or fails permanently. Every attempt gets the same request ID in
     * its options, so a write takes effect at most once. After OUTCOMEUNKNOWN, a write can still take effect, even after later calls.
     */
    public <T> T call(BiFunction<Channel, CallOptions, T> attempt) throws GroveException, InterruptedException {
        byte[] requestId = new byte[16];
        random.nextBytes(requestId);
        CallOptions options = CallOptions.newBuilder().setRequestId(ByteString.copyFrom(requestId)).build();
        long giveUp = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CALL_TIMEOUT_MS);
        boolean mayApply = false;
        while (true) {
            try {
                return attempt.apply(channel(), options);
            } catch (StatusRuntimeException failure) {
                GroveException error = GroveException.from(failure);
                mayApply |= error.mayApply();
                if (System.nanoTime() - giveUp > 0 || !recover(error)) {
                    throw mayApply && !error.isDefinite() ? error.asUnknownOutcome() : error;
                }
            }
        }
    }

    /** Prepares the next attempt, or returns false if the error must not be retried. */
    public boolean recover(GroveException error) throws InterruptedException {
        if (!error.isRetryable()) {
            return false;
        }
        channel.shutdownNow();
        Thread.sleep(error.retryAfterMs());
        channel = open.get();
        return true;
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
