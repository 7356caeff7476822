package grovekeeper;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The leader of an election: its fencing token, and the data with which it has campaigned. */
@SuppressWarnings("ArrayRecordComponent")
public record Leader(long token, byte[] data) {
    /** Returns the data, decoded as UTF-8. */
    public String text() {
        return new String(data, StandardCharsets.UTF_8);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Leader that && token == that.token && Arrays.equals(data, that.data);
    }

    @Override
    public String toString() {
        return text() + " (token " + token + ")";
    }

    @Override
    public int hashCode() {
        return Long.hashCode(token);
    }
}
