package grovekeeper;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** One address in front of a replica, like a load balancer whose connections can fail. */
final class Relay implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final Set<Socket> silenced = ConcurrentHashMap.newKeySet();
    private volatile boolean isSilent;

    private interface Work {
        void run() throws IOException;
    }

    Relay(List<String> replica) throws IOException {
        var target = Endpoints.split(replica.get(0));
        start(() -> {
            while (true) {
                Socket client = listener.accept();
                var server = new Socket(target.getHostString(), target.getPort());
                sockets.addAll(List.of(client, server));
                start(() -> forward(client, server));
                start(() -> forward(server, client));
            }
        });
    }

    List<String> endpoints() {
        return List.of("127.0.0.1:" + listener.getLocalPort());
    }

    /** Discards all traffic of the current connections. New ones work. */
    void silenceConnections() {
        silenced.addAll(sockets);
    }

    /** Discards all traffic, also of new connections. */
    void silence() {
        isSilent = true;
    }

    /** Ends {@link #silence}. The current connections have lost data, so they are closed. */
    void resume() throws IOException {
        isSilent = false;
        disconnect();
    }

    void disconnect() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        disconnect();
    }

    private void forward(Socket from, Socket to) throws IOException {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[16_384];
            for (int size = from.getInputStream().read(buffer);
                    size > 0;
                    size = from.getInputStream().read(buffer)) {
                if (!isSilent && !silenced.contains(from)) {
                    to.getOutputStream().write(buffer, 0, size);
                }
            }
        }
    }

    private static void start(Work work) {
        var thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (IOException closed) {
                        // The relay or the connection was closed.
                    }
                },
                "test-relay");
        thread.setDaemon(true);
        thread.start();
    }
}
