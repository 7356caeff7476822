package grovekeeper.junit;

import static grovekeeper.junit.Probes.assertFails;
import static grovekeeper.junit.Probes.dataDirectory;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class GroveReplicaTest {
    /** Starts a replica, prints its minimum session timeout and its data directory, and waits. */
    static final class Owner {
        public static void main(String[] args) throws IOException {
            var replica = GroveReplica.start(new GroveOptions());
            System.out.println(Probes.minimumSessionTimeout(replica.connectString()));
            System.out.println(dataDirectory(replica.output()));
            System.in.read();
        }
    }

    /** Returns options that run a shell script instead of Grove. */
    private static GroveOptions script(String script, Path argument) {
        return new GroveOptions().withCommand("sh", "-c", script, argument.toString());
    }

    @Test
    void ignoresInheritedSettingsAndExitsIfTheJvmIsKilled() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var builder = new ProcessBuilder(java, "-cp", System.getProperty("java.class.path"), Owner.class.getName());
        builder.environment().put("GROVE_SESSION_TIMEOUT_MIN_MS", "1234");
        Process jvm = builder.redirectError(Redirect.INHERIT).start();
        try (var lines = jvm.inputReader()) {
            assertNotEquals(1234, Integer.parseInt(lines.readLine()));
            Path data = Path.of(lines.readLine());
            assertTrue(Files.exists(data));
            List<ProcessHandle> processes = jvm.descendants().toList();
            assertFalse(processes.isEmpty());
            jvm.toHandle().destroyForcibly();
            // A process that has exited but is not yet reaped counts as alive, but has no command.
            while (Files.exists(data.getParent())
                    || processes.stream()
                            .anyMatch(process -> process.info().command().isPresent())) {
                Thread.sleep(20);
            }
        } finally {
            jvm.destroyForcibly();
        }
    }

    @Test
    void reportsAnInvalidSetting() {
        var options = new GroveOptions().withSetting("session-timeout-min-ms", "soon");
        assertFails("GROVE_SESSION_TIMEOUT_MIN_MS='soon' is invalid", () -> GroveReplica.start(options));
        assertFails(
                "without its leading dashes", () -> new GroveOptions().withSetting("--session-timeout-min-ms", 500));
    }

    @Test
    void retriesIfAPortIsInUse(@TempDir Path directory) {
        var options = script("""
                mkdir "$0" && { echo 'port 1 is in use'; exit 1; }
                printf 'Grove is ready: endpoints first:1\\n  zookeeper second:2 (for ZooKeeper clients)\\n'
                exec sleep 120
                """, directory.resolve("attempted"));
        var replica = GroveReplica.start(options);
        replica.close();
        replica.close();
        assertEquals(List.of("first:1"), replica.endpoints());
        assertEquals("second:2", replica.connectString());
    }

    @Test
    void limitsTheAttempts(@TempDir Path directory) throws IOException {
        Path attempts = directory.resolve("attempts");
        assertFails(
                "port 1 is in use",
                () -> GroveReplica.start(script("echo 'port 1 is in use' | tee -a \"$0\"", attempts)));
        assertEquals(8, Files.readAllLines(attempts).size());
    }

    @Test
    void stopsACommandThatIsNotReadyInTime(@TempDir Path directory) throws IOException {
        Path pid = directory.resolve("pid");
        var options = script("echo $$ >\"$0\"; exec sleep 120", pid).withStartTimeout(Duration.ofSeconds(1));
        assertFails("not ready within 1000 ms", () -> GroveReplica.start(options));
        assertTrue(
                ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).isEmpty());
    }
}
