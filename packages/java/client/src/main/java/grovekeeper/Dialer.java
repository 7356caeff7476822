package grovekeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import grove.v1.Coordination.GetServerInfoRequest;
import grove.v1.Coordination.GetServerInfoResponse;
import grove.v1.CoordinationServiceGrpc;
import grovekeeper.GroveException.Code;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.net.*;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReference;

/** Opens connections, and makes sure that they lead to the client's cluster. */
final class Dialer {
    private static final Duration DIAL_TIMEOUT = Duration.ofSeconds(5);
    private static final Metadata.Key<String> CLUSTER_ID = key("grove-cluster-id");
    private static final Metadata.Key<String> CLIENT_NAME = key("grove-client-name");
    private static final Metadata.Key<String> AUTHORIZATION = key("authorization");

    final Lifecycle lifecycle = new Lifecycle();
    final List<String> endpoints;
    final Chroot chroot;
    final Credentials credentials;
    /** Null for plaintext. */
    final Tls tls;
    /** The configured ID, or that of the first cluster that reports one. Empty until then. */
    final AtomicReference<String> clusterId;
    /** The highest feature level that a replica of the cluster has reported. */
    final AtomicInteger featureLevel = new AtomicInteger();

    private final String clientName;
    /** The number of dials per endpoint, which selects one of its host's addresses. */
    private final AtomicIntegerArray dials;

    Dialer(Settings settings) {
        endpoints = settings.endpoints();
        chroot = settings.chroot();
        tls = settings.tls();
        credentials = new Credentials(settings.credentials(), lifecycle);
        clusterId = new AtomicReference<>(settings.clusterId());
        clientName = URLEncoder.encode(settings.clientName(), UTF_8).replace("+", "%20");
        dials = new AtomicIntegerArray(endpoints.size());
    }

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    Metadata headers(String authorization) {
        var headers = new Metadata();
        headers.put(CLIENT_NAME, clientName);
        if (!clusterId.get().isEmpty()) {
            headers.put(CLUSTER_ID, clusterId.get());
        }
        if (authorization != null) {
            headers.put(AUTHORIZATION, authorization);
        }
        return headers;
    }

    static InetSocketAddress parse(String endpoint) {
        int colon = endpoint.lastIndexOf(':');
        return InetSocketAddress.createUnresolved(
                endpoint.substring(0, colon), Integer.parseInt(endpoint.substring(colon + 1)));
    }

    /** Completes once the replica has responded, because a frozen one still accepts TCP connections. Can be cancelled. */
    CompletableFuture<Connection> dial(int endpoint, long tick) {
        var result = new CompletableFuture<Connection>();
        lifecycle.workers.execute(() -> {
            Connection connection = null;
            try {
                connection = new Connection(this, endpoint, tick, channelTo(endpoint));
                var method = CoordinationServiceGrpc.getGetServerInfoMethod();
                var rpc = new Rpc<>(connection, method, GetServerInfoRequest.getDefaultInstance(), null, failure -> {});
                verify(rpc.next(new Deadline(DIAL_TIMEOUT, false, result::isDone), Long.MAX_VALUE));
                connection.onEstablished();
                connection = result.complete(connection) ? null : connection;
            } catch (UnknownHostException | InterruptedException | RuntimeException e) {
                result.completeExceptionally(
                        e instanceof GroveException ? e : GroveException.of(Code.CONNECTIONLOSS, "", e.toString()));
            } finally {
                if (connection != null) {
                    connection.abandon("the connection is not needed");
                }
            }
        });
        return result;
    }

    /** Adopts the first cluster ID, and rejects others. A replica reports none until it has caught up. */
    void verify(GetServerInfoResponse info) {
        String id = info.getClusterId();
        String expected = clusterId.updateAndGet(known -> known.isEmpty() ? id : known);
        if (!id.isEmpty() && !id.equals(expected)) {
            String detail =
                    "the replica belongs to cluster " + id + " instead of " + expected + "; correct the endpoints";
            throw GroveException.of(Code.WRONGCLUSTER, "", detail);
        }
        featureLevel.accumulateAndGet(info.getFeatureLevel(), Math::max);
    }

    private NettyChannelBuilder channelTo(int endpoint) throws UnknownHostException {
        InetSocketAddress name = parse(endpoints.get(endpoint));
        InetAddress[] addresses = InetAddress.getAllByName(name.getHostString());
        InetAddress address = addresses[Math.floorMod(dials.getAndIncrement(endpoint), addresses.length)];
        var builder = NettyChannelBuilder.forAddress(new InetSocketAddress(address, name.getPort()))
                .overrideAuthority(tls == null || tls.serverName.isEmpty() ? endpoints.get(endpoint) : tls.serverName)
                .eventLoopGroup(lifecycle.eventLoop)
                .offloadExecutor(lifecycle.workers)
                .directExecutor()
                .disableRetry()
                .maxInboundMessageSize(Integer.MAX_VALUE);
        return tls == null ? builder.usePlaintext() : builder.sslContext(tls.context());
    }
}
