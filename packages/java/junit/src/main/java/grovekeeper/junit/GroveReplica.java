package grovekeeper.junit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A cluster of one replica, on free loopback ports, with its data in a temporary directory. The replica exits and its data is deleted when
 * it is closed or the JVM ends, even if the JVM is killed. It requires the {@code grove} command and a POSIX shell.
 */
public final class GroveReplica implements AutoCloseable {
    /** The distance from the base port to the client port of replica 1. */
    private static final int CLIENT_PORT_OFFSET = 11;

    private static final int PORT_ATTEMPTS = 8;
    private static final int POLL_MS = 20;
    private static final Pattern READY =
            Pattern.compile("(?ms)^Grove is ready: endpoints (\\S+)$.*?^ +zookeeper (\\S+) ");
    private static final Pattern UNUSABLE_PORT = Pattern.compile("in use|EADDRINUSE|--base-port");

    private final SupervisedProcess process;
    private final String endpoint;
    private final String connectString;

    private GroveReplica(SupervisedProcess process, String endpoint, String connectString) {
        this.process = process;
        this.endpoint = endpoint;
        this.connectString = connectString;
    }

    /**
     * Runs {@code grove start}, and waits until the replica is ready.
     *
     * @param options the replica's configuration
     * @return the replica, which the caller should close
     * @throws IllegalStateException if the command is missing or the replica does not start
     */
    public static GroveReplica start(GroveOptions options) {
        List<String> grove =
                GroveCommand.find(options.command, System.getenv(), Path.of("").toAbsolutePath());
        // Only the client port is known to be free, and another process can take even that before the replica starts.
        for (int attempt = 1; ; attempt++) {
            SupervisedProcess process = launch(grove, options);
            GroveReplica replica = null;
            try {
                replica = awaitReady(process, options.startTimeout);
            } finally {
                if (replica == null) {
                    process.stop();
                }
            }
            if (replica != null) {
                return replica;
            }
            if (attempt == PORT_ATTEMPTS
                    || !UNUSABLE_PORT.matcher(process.output()).find()) {
                throw new IllegalStateException(
                        "the replica did not start, because `grove start` exited:\n" + process.output());
            }
        }
    }

    private static SupervisedProcess launch(List<String> grove, GroveOptions options) {
        try {
            var command = new ArrayList<>(grove);
            command.addAll(List.of("start", "--replicas", "1", "--no-console"));
            command.addAll(List.of("--base-port", String.valueOf(freePort() - CLIENT_PORT_OFFSET)));
            return new SupervisedProcess(command, options.variables);
        } catch (IOException error) {
            throw new UncheckedIOException("cannot run " + grove.get(0) + ": " + error, error);
        }
    }

    private static int freePort() throws IOException {
        try (var probe = new ServerSocket(0, 1, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}))) {
            return probe.getLocalPort();
        }
    }

    /** Returns null if the command exits before the replica is ready. */
    private static GroveReplica awaitReady(SupervisedProcess process, Duration timeout) {
        long startedAt = System.nanoTime();
        while (process.isAlive()) {
            Matcher ready = READY.matcher(process.output());
            if (ready.find()) {
                return new GroveReplica(process, ready.group(1), ready.group(2));
            }
            if (Duration.ofNanos(System.nanoTime() - startedAt).compareTo(timeout) > 0) {
                throw new IllegalStateException("the replica was not ready within " + timeout.toMillis()
                        + " ms; check its output, or allow more time with withStartTimeout:\n" + process.output());
            }
            try {
                Thread.sleep(POLL_MS);
            } catch (InterruptedException error) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(
                        "interrupted while the replica was starting:\n" + process.output(), error);
            }
        }
        return null;
    }

    /** {@return the connect string for Curator and other ZooKeeper clients} */
    public String connectString() {
        return connectString;
    }

    /** {@return the gRPC endpoints, each as {@code host:port}} */
    public List<String> endpoints() {
        return List.of(endpoint);
    }

    /** {@return everything that the replica has logged} */
    public String output() {
        return process.output();
    }

    /** Stops the replica and waits until its data is deleted. Further calls do nothing. */
    @Override
    public void close() {
        process.stop();
    }
}
