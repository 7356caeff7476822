package conformance;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** The fields of a request, or of an object in one. */
record Request(JsonObject json) {
    private Optional<JsonElement> field(String name) {
        return Optional.ofNullable(json.get(name));
    }

    boolean has(String name) {
        return json.has(name);
    }

    String text(String name) {
        return field(name).map(JsonElement::getAsString).orElse("");
    }

    Optional<String> optionalText(String name) {
        return field(name).map(JsonElement::getAsString);
    }

    boolean flag(String name) {
        return field(name).map(JsonElement::getAsBoolean).orElse(false);
    }

    /** Returns -1 if the field is absent, which is also the version that matches all. */
    int number(String name) {
        return field(name).map(JsonElement::getAsInt).orElse(-1);
    }

    long zxid(String name) {
        return json.get(name).getAsLong();
    }

    Optional<Duration> duration(String name) {
        return field(name).map(ms -> Duration.ofMillis(ms.getAsLong()));
    }

    Request object(String name) {
        return new Request(json.getAsJsonObject(name));
    }

    List<JsonElement> list(String name) {
        return json.getAsJsonArray(name).asList();
    }

    List<Request> objects(String name) {
        return list(name).stream()
                .map(each -> new Request(each.getAsJsonObject()))
                .toList();
    }

    int id() {
        return number("id");
    }

    String path() {
        return text("path");
    }

    byte[] data() {
        return Base64.getDecoder().decode(text("data"));
    }
}
