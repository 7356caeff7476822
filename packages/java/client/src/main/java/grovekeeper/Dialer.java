package grovekeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import grove.v1.Coordination.GetServerInfoRequest;
import grove.v1.Coordination.GetServerInfoResponse;
import grove.v1.CoordinationServiceGrpc;
import grovekeeper.GroveException.Code;
import io.grpc.LoadBalancerRegistry;
import io.grpc.Metadata;
import io.grpc.internal.PickFirstLoadBalancerProvider;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.net.*;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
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
    /** One for each endpoint. */
    private final List<Resolver> resolvers;

    static {
        // A tool that merges or shrinks jars may drop the service file that names this class.
        LoadBalancerRegistry.getDefaultRegistry().register(new PickFirstLoadBalancerProvider());
    }

    Dialer(Settings settings) {
        endpoints = settings.endpoints();
        chroot = settings.chroot();
        tls = settings.tls();
        credentials = new Credentials(settings.credentials(), lifecycle);
        clusterId = new AtomicReference<>(settings.clusterId());
        clientName = URLEncoder.encode(settings.clientName(), UTF_8).replace("+", "%20");
        resolvers = endpoints.stream()
                .map(each -> new Resolver(each, lifecycle.workers))
                .toList();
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

    /** Completes once the replica has responded, because a frozen one still accepts TCP connections. Can be cancelled. */
    CompletableFuture<Connection> dial(int endpoint, long tick) {
        var result = new CompletableFuture<Connection>();
        lifecycle.workers.execute(() -> {
            Connection connection = null;
            try {
                var deadline = new Deadline(DIAL_TIMEOUT, false, result::isDone);
                InetSocketAddress address = resolvers.get(endpoint).next(deadline);
                followMove(endpoint, tick, address, result);
                connection = new Connection(this, endpoint, tick, address);
                var method = CoordinationServiceGrpc.getGetServerInfoMethod();
                var rpc = new Rpc<>(connection, method, GetServerInfoRequest.getDefaultInstance(), null, failure -> {});
                verify(rpc.next(deadline, Long.MAX_VALUE));
                connection.onEstablished();
                connection = result.complete(connection) ? null : connection;
            } catch (GroveException e) {
                result.completeExceptionally(GroveException.of(Mistakes.explain(e.failure)));
            } catch (InterruptedException | RuntimeException | Error e) {
                result.completeExceptionally(GroveException.of(Code.CONNECTIONLOSS, "", e.toString()));
            } finally {
                if (connection != null) {
                    connection.abandon("the connection is not needed");
                }
            }
        });
        return result;
    }

    /** The old address of a replica may be silent. While a dial waits for it, the new address is dialed as soon as it is known. */
    private void followMove(int endpoint, long tick, InetSocketAddress address, CompletableFuture<Connection> result) {
        lifecycle.onEventLoop(Deadline.TICK, () -> {
            if (result.isDone()) {
                return;
            } else if (!resolvers.get(endpoint).hasLeft(address)) {
                followMove(endpoint, tick, address, result);
                return;
            }
            var moved = dial(endpoint, tick);
            moved.thenAccept(connection -> {
                if (!result.complete(connection)) {
                    connection.abandon("the connection is not needed");
                }
            });
            result.whenComplete((connection, error) -> moved.cancel(false));
        });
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

    /** Returns the client certificate that was read last, or null. */
    X509Certificate certificate() {
        return tls == null ? null : tls.certificate();
    }

    NettyChannelBuilder channelTo(int endpoint, InetSocketAddress address) {
        String name = endpoints.get(endpoint);
        var builder = NettyChannelBuilder.forAddress(address)
                .overrideAuthority(tls == null ? name : tls.authority(name))
                .eventLoopGroup(lifecycle.eventLoop)
                .offloadExecutor(lifecycle.workers)
                .directExecutor()
                .disableRetry()
                .maxInboundMessageSize(Integer.MAX_VALUE);
        return tls == null ? builder.usePlaintext() : builder.sslContext(tls.context());
    }
}
