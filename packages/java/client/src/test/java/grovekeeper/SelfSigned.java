package grovekeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Arrays;
import java.util.Base64;

/** A self-signed certificate for 127.0.0.1, from the JDK's keytool. {@code traditionalKey} has OpenSSL's older format. */
record SelfSigned(String certificate, String key, String traditionalKey) {
    static SelfSigned generate(Path directory, String name, String algorithm) throws Exception {
        Path file = directory.resolve(name + ".p12");
        String keytool =
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        var process = new ProcessBuilder(
                        keytool,
                        "-genkeypair",
                        "-keyalg",
                        algorithm,
                        "-dname",
                        "CN=" + name,
                        "-ext",
                        "san=ip:127.0.0.1",
                        "-startdate",
                        "-1d",
                        "-keystore",
                        file.toString(),
                        "-storepass",
                        "secret")
                .redirectErrorStream(true)
                .start();
        assertEquals(0, process.waitFor());
        var store = KeyStore.getInstance(file.toFile(), "secret".toCharArray());
        byte[] key = store.getKey("mykey", "secret".toCharArray()).getEncoded();
        // The traditional key is the content of the octet string at the end of PKCS #8.
        int algorithmAt = 5 + lengthBytes(key[1]);
        int octetsAt = algorithmAt + 2 + key[algorithmAt + 1];
        byte[] traditional = Arrays.copyOfRange(key, octetsAt + 2 + lengthBytes(key[octetsAt + 1]), key.length);
        return new SelfSigned(
                pem("CERTIFICATE", store.getCertificate("mykey").getEncoded()),
                pem("PRIVATE KEY", key),
                pem(algorithm + " PRIVATE KEY", traditional));
    }

    /** Writes the files as an editor on Windows would. */
    static Path write(Path file, String pem) throws IOException {
        return Files.writeString(file, "\uFEFF" + pem.replace("\n", "\r\n"));
    }

    private static int lengthBytes(byte first) {
        return first < 0 ? first & 0x7f : 0;
    }

    private static String pem(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der) + "\n-----END " + label + "-----\n";
    }
}
