package grovekeeper;

import static grovekeeper.Fixtures.bytes;

import grovekeeper.junit.GroveOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.*;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;

/** Signs bearer tokens. */
final class Issuer {
    private static final String URL = "https://login.example";
    private static final KeyPair KEYS = generateKeys();

    private Issuer() {}

    static GroveOptions trustedBy(GroveOptions options) {
        byte[] signed = ((RSAPublicKey) KEYS.getPublic()).getModulus().toByteArray();
        String modulus = encode(Arrays.copyOfRange(signed, 1, signed.length));
        try {
            Path file = Files.writeString(
                    Files.createTempFile("grove-keys", ".json"),
                    json("{'keys':[{'kty':'RSA','kid':'a','e':'AQAB','n':'" + modulus + "'}]}"));
            file.toFile().deleteOnExit();
            return options.withSetting("token-issuer", URL).withSetting("token-keys", file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String token(String subject, Duration lifetime) {
        long expiry = Instant.now().plus(lifetime).getEpochSecond();
        String claims = json("{'iss':'" + URL + "','aud':'grove','sub':'" + subject + "','exp':" + expiry + "}");
        String content = encode(bytes(json("{'alg':'RS256','kid':'a'}"))) + "." + encode(bytes(claims));
        try {
            var signature = Signature.getInstance("SHA256withRSA");
            signature.initSign(KEYS.getPrivate());
            signature.update(bytes(content));
            return content + "." + encode(signature.sign());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String json(String singleQuoted) {
        return singleQuoted.replace('\'', '"');
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static KeyPair generateKeys() {
        try {
            var generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(2_048);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
