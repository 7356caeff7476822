package grovekeeper;

import grovekeeper.TextFiles.Source;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.*;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** The TLS settings. Their PEM files are read again for each connection, so a renewed certificate needs no restart. */
final class Tls {
    private final String serverName;
    private final Source ca;
    private final Source certificate;
    private final Source key;
    private volatile SslContext lastValid;
    private volatile X509Certificate lastCertificate;

    /** A null CA selects the JVM's trust store. The certificate and its key are both null or both set. */
    Tls(Source ca, Source certificate, Source key, String serverName) {
        this.ca = ca;
        this.certificate = certificate;
        this.key = key;
        this.serverName = serverName;
        if (ca == null) {
            checkTrustStore();
        }
        lastValid = load();
    }

    /** Returns the client certificate, or null. */
    X509Certificate certificate() {
        return lastCertificate;
    }

    /** Returns the name that the certificate of an endpoint must have, in the syntax of an authority. */
    String authority(String endpoint) {
        String name = serverName.isEmpty() ? endpoint : serverName;
        name = name.matches("[^\\[]*:.*:.*") ? "[" + name + "]" : name;
        // A certificate has neither the zone of an IPv6 address nor the final dot of a name.
        return name.replaceFirst("%.*]", "]").replaceFirst("\\.(?=:\\d+$|$)", "");
    }

    /** Describes the CAs that the client trusts. */
    String trusted() {
        return ca == null ? "the JVM's trust store" : ca.label();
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
        var builder = GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK);
        if (ca != null) {
            builder.trustManager(Pem.certificates(ca));
        }
        if (certificate != null) {
            X509Certificate[] chain = Pem.certificates(certificate);
            builder.keyManager(Pem.privateKey(key, chain[0]), chain);
            lastCertificate = chain[0];
        }
        try {
            return builder.build();
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "cannot use the TLS files (" + e.getCause()
                            + "); list the client certificate first, and then its issuers",
                    e);
        }
    }

    /** The JVM would report these mistakes only as a failed handshake. */
    private static void checkTrustStore() {
        String file = System.getProperty("javax.net.ssl.trustStore");
        String store = "the JVM's trust store" + (file == null ? "" : " " + file);
        String remedy = "; set tlsCa, or correct javax.net.ssl.trustStore and javax.net.ssl.trustStorePassword";
        if (file != null && !file.equals("NONE") && !Files.isReadable(Path.of(file))) {
            throw new IllegalArgumentException(store + " is missing or unreadable" + remedy);
        }
        try {
            var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init((KeyStore) null);
            if (factory.getTrustManagers()[0] instanceof X509TrustManager manager
                    && manager.getAcceptedIssuers().length == 0) {
                throw new IllegalArgumentException(store + " has no certificates, or needs a password" + remedy);
            }
        } catch (GeneralSecurityException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new IllegalArgumentException(store + " cannot be loaded (" + cause + ")" + remedy, e);
        }
    }
}
