package grovekeeper.junit;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the {@code grove} command. */
final class GroveCommand {
    private GroveCommand() {}

    /** Returns the command line, which starts with an absolute path. {@code explicit} takes precedence unless it is empty. */
    static List<String> find(List<String> explicit, Map<String, String> environment, Path workingDirectory) {
        List<Path> path = Stream.of(environment.getOrDefault("PATH", "").split(File.pathSeparator))
                .filter(directory -> !directory.isEmpty())
                .map(workingDirectory::resolve)
                .toList();
        String configured = environment.getOrDefault("GROVE_COMMAND", "").strip();
        if (explicit.isEmpty() && configured.isEmpty()) {
            Stream<Path> installed = Stream.iterate(workingDirectory, Objects::nonNull, Path::getParent)
                    .map(directory -> directory.resolve("node_modules/.bin"));
            return List.of(
                    search("grove", Stream.concat(path.stream(), installed))
                            .orElseThrow(
                                    () -> new IllegalStateException(
                                            "the grove command was not found. In a clone of Grove, run `npm install` and `npm pack`, then install the package "
                                                    + "with `npm install --global ./grovekeeper-*.tgz`; or set GROVE_COMMAND to the command's path")));
        }
        var command = new ArrayList<>(explicit.isEmpty() ? List.of(configured) : explicit);
        String program = command.get(0);
        String source = explicit.isEmpty() ? "GROVE_COMMAND" : "the argument of withCommand";
        command.set(
                0,
                search(program, program.contains("/") ? Stream.of(workingDirectory) : path.stream())
                        .orElseThrow(() -> new IllegalStateException(
                                "the grove command \"" + program + "\" is not an executable file; correct " + source)));
        return List.copyOf(command);
    }

    private static Optional<String> search(String program, Stream<Path> directories) {
        return directories
                .map(directory -> directory.resolve(program))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .map(Path::toString)
                .findFirst();
    }
}
