package grovekeeper.junit;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.function.Executable;

/** Inspects a replica without a client library. */
final class Probes {
    private Probes() {}

    /** Opens a ZooKeeper session with a timeout of 1 ms, and returns the timeout that the replica grants. */
    static int minimumSessionTimeout(String connectString) throws IOException {
        String[] address = connectString.split(":", 2);
        try (var socket = new Socket(address[0], Integer.parseInt(address[1]))) {
            socket.setSoTimeout(30_000);
            // The length, protocol version, last zxid, timeout, session ID and password length. The password is all
            // zeros.
            var request = ByteBuffer.allocate(48)
                    .putInt(44)
                    .putInt(0)
                    .putLong(0)
                    .putInt(1)
                    .putLong(0)
                    .putInt(16);
            socket.getOutputStream().write(request.array());
            var response = new DataInputStream(socket.getInputStream());
            response.skipNBytes(8);
            return response.readInt();
        }
    }

    static Path dataDirectory(String output) {
        return Path.of(Pattern.compile("(?m)^ +data +(.+)$")
                .matcher(output)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1));
    }

    static void assertFails(String expected, Executable action) {
        String message = assertThrows(RuntimeException.class, action).getMessage();
        assertTrue(message.contains(expected), message);
    }
}
