package grovekeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.*;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.*;
import java.security.cert.*;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** The TLS settings. Their PEM files are read again for each connection, so a renewed certificate needs no restart. */
final class Tls {
    private static final Pattern KEY = Pattern.compile("-----BEGIN (RSA |EC )?PRIVATE KEY-----([\\w\\s+/=]+)-----END");

    final String serverName;

    private final Supplier<String> ca;
    private final Supplier<String> certificate;
    private final Supplier<String> key;
    private volatile SslContext lastValid;

    /** A null CA selects the JVM's trust store. The certificate and its key are both null or both set. */
    Tls(Supplier<String> ca, Supplier<String> certificate, Supplier<String> key, String serverName) {
        this.ca = ca;
        this.certificate = certificate;
        this.key = key;
        this.serverName = serverName;
        lastValid = load();
    }

    boolean hasCertificate() {
        return certificate != null;
    }

    SslContext context() {
        try {
            lastValid = load();
        } catch (IllegalArgumentException e) {
            Lifecycle.LOG.warn("Using the previous content of the TLS files: {}", e.getMessage());
        }
        return lastValid;
    }

    private SslContext load() {
        try {
            var builder = GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK);
            if (ca != null) {
                builder.trustManager(certificates(ca.get()));
            }
            if (certificate != null) {
                X509Certificate[] chain = certificates(certificate.get());
                builder.keyManager(privateKey(key.get(), chain[0].getPublicKey()), chain);
            }
            return builder.build();
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalArgumentException(
                    "invalid TLS file (" + e.getMessage()
                            + "); use PEM certificates, and the unencrypted PEM key that matches the client certificate",
                    e);
        }
    }

    private static X509Certificate[] certificates(String pem) throws CertificateException {
        var all = CertificateFactory.getInstance("X.509")
                .generateCertificates(new ByteArrayInputStream(pem.getBytes(UTF_8)));
        return all.stream().map(X509Certificate.class::cast).toArray(X509Certificate[]::new);
    }

    private static PrivateKey privateKey(String pem, PublicKey publicKey) throws GeneralSecurityException {
        var match = KEY.matcher(pem);
        if (!match.find()) {
            throw new InvalidKeyException("no private key found");
        }
        byte[] der = Base64.getMimeDecoder().decode(match.group(2));
        String algorithm = publicKey.getAlgorithm();
        var spec = new PKCS8EncodedKeySpec(match.group(1) == null ? der : toPkcs8(der, publicKey));
        PrivateKey key = KeyFactory.getInstance(algorithm).generatePrivate(spec);
        // During a renewal, one of the two files can be newer than the other.
        var signature = Signature.getInstance(
                algorithm.matches("RSA|EC") ? "SHA256with" + algorithm.replace("EC", "ECDSA") : algorithm);
        signature.initSign(key);
        byte[] signed = signature.sign();
        signature.initVerify(publicKey);
        if (!signature.verify(signed)) {
            throw new InvalidKeyException("the key belongs to another certificate");
        }
        return key;
    }

    /** The JDK reads only PKCS #8, which wraps OpenSSL's traditional formats together with the public key's algorithm. */
    private static byte[] toPkcs8(byte[] key, PublicKey publicKey) {
        byte[] info = publicKey.getEncoded();
        int start = 2 + (info[1] < 0 ? info[1] & 0x7f : 0);
        byte[] algorithm = Arrays.copyOfRange(info, start, start + 2 + info[start + 1]);
        return element(0x30, element(0x02, new byte[] {0}), algorithm, element(0x04, key));
    }

    /** Encodes a DER element of less than 64 KiB. */
    private static byte[] element(int tag, byte[]... parts) {
        int size = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        int[] head = size < 128
                ? new int[] {tag, size}
                : size < 256 ? new int[] {tag, 0x81, size} : new int[] {tag, 0x82, size >> 8, size};
        var der = new ByteArrayOutputStream();
        Arrays.stream(head).forEach(der::write);
        Arrays.stream(parts).forEach(der::writeBytes);
        return der.toByteArray();
    }
}
