package grovekeeper.junit;

import static grovekeeper.junit.Probes.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroveCommandTest {
    @TempDir
    Path root;

    private String executable(String name) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        assertTrue(Files.createFile(file).toFile().setExecutable(true));
        return file.toString();
    }

    @Test
    void prefersTheOptionThenTheVariableThenThePathThenNodeModules() throws IOException {
        String installed = executable("node_modules/.bin/grove");
        String onPath = executable("bin/grove");
        String configured = executable("my tools/grove");
        String path = root.resolve("bin").toString();
        Path project = root.resolve("project/module");
        var both = Map.of("PATH", path, "GROVE_COMMAND", configured);
        assertEquals(List.of(installed), GroveCommand.find(List.of(), Map.of(), project));
        assertEquals(List.of(onPath), GroveCommand.find(List.of(), Map.of("PATH", path), project));
        assertEquals(List.of(configured), GroveCommand.find(List.of(), both, project));
        assertEquals(List.of(onPath, "first"), GroveCommand.find(List.of("grove", "first"), both, project));
    }

    @Test
    void explainsHowToInstallTheCommand() {
        assertFails("npm install --global", () -> GroveCommand.find(List.of(), Map.of(), root));
    }

    @Test
    void doesNotFallBackFromAWrongCommand() throws IOException {
        executable("node_modules/.bin/grove");
        assertFails(
                "correct GROVE_COMMAND",
                () -> GroveCommand.find(List.of(), Map.of("GROVE_COMMAND", "./missing"), root));
        assertFails("withCommand", () -> GroveCommand.find(List.of("./node_modules"), Map.of(), root));
    }
}
