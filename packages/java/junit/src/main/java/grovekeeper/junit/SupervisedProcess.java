package grovekeeper.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs {@code grove start} with a temporary data directory. Neither outlives this JVM. */
final class SupervisedProcess {
    /**
     * Runs a command until it exits or stdin ends, and then deletes the directory $0. The operating system closes stdin even if the JVM is
     * killed. The output goes to a file, because a broken pipe could end {@code grove start} before it has stopped its replica. The first
     * signal requests a graceful shutdown, and the second makes {@code grove start} kill its replica.
     */
    private static final String SUPERVISOR = """
            "$@" >>"$0/output" 2>&1 &
            grove=$!
            trap '' INT HUP TERM
            exec 3<&0
            { read -r _ <&3; for signal in TERM TERM KILL; do kill -s $signal $grove; sleep 3; done; } &
            wait $grove
            kill -s KILL $!
            rm -rf "$0"
            """;

    private final Process supervisor;
    /** Stays readable after the supervisor has deleted the file. */
    private final InputStream outputFile;

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private boolean stopped;

    /** Appends {@code --data} to the command, and replaces the {@code GROVE_*} variables of its environment with {@code variables}. */
    SupervisedProcess(List<String> command, Map<String, String> variables) throws IOException {
        if (!Files.isExecutable(Path.of("/bin/sh"))) {
            throw new IllegalStateException(
                    "/bin/sh was not found; run the tests on Linux or macOS, or in WSL on Windows");
        }
        Path directory = Files.createTempDirectory("grove-junit-");
        Path file = Files.createFile(directory.resolve("output"));
        var arguments = new ArrayList<>(List.of("/bin/sh", "-c", SUPERVISOR, directory.toString()));
        arguments.addAll(command);
        arguments.addAll(List.of("--data", directory.resolve("data").toString()));
        var builder =
                new ProcessBuilder(arguments).redirectOutput(Redirect.DISCARD).redirectError(Redirect.DISCARD);
        builder.environment().keySet().removeIf(name -> name.startsWith("GROVE_"));
        builder.environment().putAll(variables);
        outputFile = new FileInputStream(file.toFile());
        try {
            supervisor = builder.start();
        } catch (IOException error) {
            outputFile.close();
            Files.delete(file);
            Files.delete(directory);
            throw error;
        }
    }

    boolean isAlive() {
        return supervisor.isAlive();
    }

    /** Returns everything that the command has printed, also after {@link #stop}. */
    synchronized String output() {
        try {
            if (!stopped) {
                outputFile.transferTo(output);
            }
            return output.toString(UTF_8);
        } catch (IOException error) {
            throw new UncheckedIOException("cannot read the replica's output", error);
        }
    }

    /** Returns after the command has exited and its data is deleted, even if the thread is interrupted. Idempotent. */
    synchronized void stop() {
        if (stopped) {
            return;
        }
        stopped = true;
        try (outputFile) {
            supervisor.getOutputStream().close();
            supervisor.onExit().join();
            outputFile.transferTo(output);
        } catch (IOException error) {
            throw new UncheckedIOException("cannot stop the replica", error);
        }
    }
}
