package grovekeeper.junit;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The immutable configuration of a replica. The replica ignores the {@code GROVE_*} variables of the test's environment. */
public final class GroveOptions {
    /** The settings, keyed by their environment variables. */
    final Map<String, String> variables;
    /** Empty if the command must be searched for. */
    final List<String> command;

    final Duration startTimeout;

    /** Creates the default options. */
    public GroveOptions() {
        this(Map.of(), List.of(), Duration.ofSeconds(60));
    }

    private GroveOptions(Map<String, String> variables, List<String> command, Duration startTimeout) {
        this.variables = variables;
        this.command = command;
        this.startTimeout = startTimeout;
    }

    /**
     * Adds a replica setting.
     *
     * @param name the flag's name without the leading dashes, such as {@code session-timeout-min-ms}
     * @param value a string, number or boolean
     * @return a copy with the setting
     */
    public GroveOptions withSetting(String name, Object value) {
        if (!name.matches("[a-z][a-z0-9-]*")) {
            throw new IllegalArgumentException(
                    "\"" + name
                            + "\" is not a setting's name; use the flag without its leading dashes, such as session-timeout-min-ms");
        }
        var extended = new HashMap<>(variables);
        extended.put("GROVE_" + name.toUpperCase(Locale.ROOT).replace('-', '_'), value.toString());
        return new GroveOptions(Map.copyOf(extended), command, startTimeout);
    }

    /**
     * Sets the {@code grove} command. Default: {@code GROVE_COMMAND}, {@code grove} on the {@code PATH}, or
     * {@code node_modules/.bin/grove} in the working directory or one of its parents.
     *
     * @param command a program and its first arguments
     * @return a copy with the command
     */
    public GroveOptions withCommand(String... command) {
        return new GroveOptions(variables, List.of(command), startTimeout);
    }

    /**
     * Sets the maximum startup time. Default: 60 seconds.
     *
     * @param timeout a positive duration
     * @return a copy with the timeout
     */
    public GroveOptions withStartTimeout(Duration timeout) {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("the start timeout must be positive, but is " + timeout);
        }
        return new GroveOptions(variables, command, timeout);
    }
}
