package conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import grovekeeper.GroveException;
import java.io.PrintStream;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;

/** Writes the driver's lines. */
final class Output {
    private static final Gson GSON =
            new GsonBuilder().serializeNulls().disableHtmlEscaping().create();
    private static final PrintStream STDOUT = new PrintStream(System.out, true, UTF_8);

    private Output() {}

    /** Builds a JSON object from names and values, and converts bytes to base64. */
    static Map<String, Object> object(Object... pairs) {
        Map<String, Object> object = new LinkedHashMap<>();
        for (int at = 0; at < pairs.length; at += 2) {
            object.put((String) pairs[at], pairs[at + 1] instanceof byte[] bytes ? base64(bytes) : pairs[at + 1]);
        }
        return object;
    }

    static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    static void write(Object... pairs) {
        STDOUT.println(GSON.toJson(object(pairs)));
    }

    static Map<String, Object> error(Throwable error) {
        if (!(error instanceof GroveException failure)) {
            String name = switch (error) {
                case InterruptedException _ -> "CANCELLED";
                case Handles.Busy _ -> "TIMEOUT";
                case IllegalArgumentException _ -> "BADARGUMENTS";
                default -> "OTHER";
            };
            return object("name", name, "message", error.toString());
        }
        var report = object("name", failure.code(), "message", failure.getMessage(), "path", failure.path());
        failure.part().ifPresent(part -> report.put("part", part));
        return report;
    }
}
