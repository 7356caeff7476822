package grovekeeper;

import static org.junit.jupiter.api.Assertions.*;

import grove.v1.Coordination.*;
import grove.v1.CoordinationServiceGrpc;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FeatureLevelTest {
    private Server server;

    /** Starts a replica that reports no level until it has applied a write, and returns its endpoint. */
    private String serve(int level) throws IOException {
        var service = new CoordinationServiceGrpc.CoordinationServiceImplBase() {
            private volatile int applied;

            @Override
            public void getServerInfo(GetServerInfoRequest request, StreamObserver<GetServerInfoResponse> out) {
                reply(
                        out,
                        GetServerInfoResponse.newBuilder()
                                .setFeatureLevel(applied)
                                .build());
            }

            @Override
            public void whoAmI(WhoAmIRequest request, StreamObserver<WhoAmIResponse> out) {
                reply(out, WhoAmIResponse.getDefaultInstance());
            }

            @Override
            public void openSession(OpenSessionRequest request, StreamObserver<OpenSessionResponse> out) {
                applied = level;
                reply(
                        out,
                        OpenSessionResponse.newBuilder()
                                .setSessionId(1)
                                .setTimeoutMs(30_000)
                                .build());
            }

            @Override
            public void closeSession(CloseSessionRequest request, StreamObserver<CloseSessionResponse> out) {
                reply(out, CloseSessionResponse.getDefaultInstance());
            }
        };
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(service)
                .build()
                .start();
        return "127.0.0.1:" + server.getPort();
    }

    private static <T> void reply(StreamObserver<T> out, T response) {
        out.onNext(response);
        out.onCompleted();
    }

    @AfterEach
    void stop() {
        server.shutdownNow();
    }

    @Test
    void refusesAClusterBelowLevel9() throws IOException {
        String endpoint = serve(8);
        var error = assertThrows(GroveException.class, () -> GroveClient.connect(endpoint));
        assertTrue(
                error.getMessage()
                        .matches("UNIMPLEMENTED: .*feature level 8.*upgrade the replicas.*grove member raise.*"),
                error::getMessage);
    }

    @Test
    void doesNotMistakeAStartingReplicaForAnOldCluster() throws IOException {
        String endpoint = serve(9);
        assertDoesNotThrow(() -> GroveClient.connect(endpoint).close());
    }
}
