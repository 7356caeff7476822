package grovekeeper;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.security.*;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Reads certificates and keys from PEM files. A file can have both, in any order, and text between them. */
final class Pem {
    private static final Pattern BLOCK = Pattern.compile("(?s)-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----");

    private Pem() {}

    static X509Certificate[] certificates(TextFiles.Source file) {
        List<MatchResult> blocks = blocks(file);
        List<X509Certificate> all = new ArrayList<>();
        try {
            for (MatchResult block : blocks) {
                if (block.group(1).matches("(X509 )?CERTIFICATE")) {
                    var der = new ByteArrayInputStream(decode(block));
                    all.add((X509Certificate)
                            CertificateFactory.getInstance("X.509").generateCertificate(der));
                }
            }
        } catch (CertificateException | IllegalArgumentException e) {
            throw file.invalid("has a damaged certificate (" + e.getMessage() + "); copy the file again", e);
        }
        if (all.isEmpty()) {
            throw lacks(file, "CERTIFICATE", blocks);
        }
        return all.toArray(X509Certificate[]::new);
    }

    /** Returns the key of {@code certificate}. During a renewal, one of the two files can be newer than the other. */
    static PrivateKey privateKey(TextFiles.Source file, X509Certificate certificate) {
        List<MatchResult> blocks = blocks(file);
        MatchResult block = blocks.stream()
                .filter(each -> each.group(1).matches("(RSA |EC |ENCRYPTED )?PRIVATE KEY"))
                .findFirst()
                .orElseThrow(() -> lacks(file, "PRIVATE KEY", blocks));
        if (block.group(1).startsWith("ENCRYPTED") || block.group(2).contains("4,ENCRYPTED")) {
            throw file.invalid("is encrypted; remove its passphrase with `openssl pkey -in FILE -out NEWFILE`", null);
        }
        PublicKey publicKey = certificate.getPublicKey();
        try {
            byte[] der = block.group(1).equals("PRIVATE KEY") ? decode(block) : toPkcs8(decode(block), publicKey);
            var key = KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(der));
            if (!isPair(key, publicKey)) {
                throw new InvalidKeyException("it belongs to another certificate");
            }
            return key;
        } catch (NoSuchAlgorithmException | SignatureException e) {
            throw file.invalid("has an unsupported type (" + e.getMessage() + "); use an RSA, P-256 or Ed25519 key", e);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw file.invalid(
                    "is not the key of " + certificate.getSubjectX500Principal() + " (" + e.getMessage()
                            + "); use the key that matches the first certificate in the client certificate's file",
                    e);
        }
    }

    private static boolean isPair(PrivateKey key, PublicKey publicKey) throws GeneralSecurityException {
        if (key instanceof RSAKey own && publicKey instanceof RSAKey other) {
            return own.getModulus().equals(other.getModulus());
        }
        var signature = Signature.getInstance(key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : key.getAlgorithm());
        signature.initSign(key);
        byte[] signed = signature.sign();
        signature.initVerify(publicKey);
        return signature.verify(signed);
    }

    private static List<MatchResult> blocks(TextFiles.Source file) {
        String text = file.text().get();
        List<MatchResult> blocks = BLOCK.matcher(text).results().toList();
        if (text.indexOf(
                        "-----BEGIN ",
                        blocks.isEmpty() ? 0 : blocks.get(blocks.size() - 1).end())
                >= 0) {
            throw file.invalid("is incomplete: its last PEM block has no \"-----END\" line; copy the file again", null);
        } else if (blocks.isEmpty()) {
            String remedy =
                    "use PEM certificates and keys. To decode a Kubernetes Secret's value, run `base64 -d FILE`";
            throw file.invalid("has no \"-----BEGIN\" line; " + remedy, null);
        }
        return blocks;
    }

    private static IllegalArgumentException lacks(TextFiles.Source file, String type, List<MatchResult> blocks) {
        return file.invalid(
                "has \"BEGIN " + blocks.get(0).group(1) + "\" instead of \"BEGIN " + type
                        + "\"; check whether the files are swapped, or convert it with `openssl "
                        + (type.equals("CERTIFICATE") ? "x509`" : "pkey`"),
                null);
    }

    private static byte[] decode(MatchResult block) {
        return Base64.getMimeDecoder().decode(block.group(2));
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
