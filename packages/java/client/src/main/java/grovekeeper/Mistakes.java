package grovekeeper;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Instant;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/** Recognizes wrong ports, TLS settings and class paths, which no retry can fix. */
final class Mistakes {
    private static final Pattern NOTICE =
            Pattern.compile("(?im)^grove-port: (\\w+)(; mutual-tls)?.*?(?:client-port=(\\d+))?$");

    private Mistakes() {}

    /** Adds the likely remedy to the failure of a dial. Waiting can also fix these failures. */
    static Failure explain(Failure failure) {
        String detail = failure.detail();
        if (failure.code() == GroveException.Code.TIMEOUT) {
            return failure.withDetail(
                    "no response; check the host's name, the firewall, and that this is its client port");
        } else if (detail.contains("ConnectException")) {
            return failure.withDetail(
                    "connection refused; check that the replica runs, and that this is its client port");
        } else if (detail.contains("Http2Exception") || failure.code() == GroveException.Code.UNIMPLEMENTED) {
            return failure.withDetail(
                    "the server is not a Grove replica, or a proxy does not forward gRPC (" + detail + ")");
        }
        return failure;
    }

    /** Returns the cause and the remedy for each endpoint, or null if any endpoint may work later. */
    static String describe(Map<String, Failure> failures, Tls tls) {
        var mistakes = new StringJoiner(". ");
        for (var entry : failures.entrySet()) {
            String mistake = describe(entry.getValue().detail(), httpResponse(entry.getKey()), tls);
            if (mistake == null) {
                return null;
            }
            mistakes.add(entry.getKey() + ": " + mistake);
        }
        return mistakes.toString();
    }

    private static String describe(String failure, String response, Tls tls) {
        var notice = NOTICE.matcher(response);
        boolean hasNotice = notice.find();
        boolean isMutual = hasNotice && notice.group(2) != null;
        if (failure.matches(
                "(?s).*(NoClassDefFound|NoSuchMethod|NoSuchField|ExceptionInInitializer|ServiceConfiguration)Error.*")) {
            return failure + "; deploy the complete grove-client jar, and exclude it from any tool that shrinks jars";
        } else if (hasNotice && !notice.group(1).equals("client")) {
            String port = notice.group(3) == null ? "" : ", " + notice.group(3);
            return "this is Grove's " + notice.group(1) + " port; use the replica's client port" + port;
        } else if (tls == null && isMutual) {
            return "the replica requires TLS and a client certificate; set tlsCa and tlsCertificate";
        } else if (tls == null) {
            return hasNotice ? "the replica requires TLS; set tlsCa" : null;
        } else if (failure.contains("NotSslRecordException")) {
            return "the port does not use TLS; remove the TLS settings and the GROVE_TLS_* variables";
        } else if (failure.matches("(?s).*Certificate(Expired|NotYetValid)Exception.*")) {
            return "the replica's certificate has expired or is not valid yet; renew it, or correct this machine's clock";
        } else if (failure.contains("PKIX path")) {
            return "the replica's certificate is not trusted; set tlsCa to the CA that issued it. If it is set, append the "
                    + "intermediate certificates to the replica's --client-tls-cert file. The client trusts "
                    + tls.trusted();
        } else if (failure.matches("(?s).*No (subject alternative|name matching).*")) {
            return "the replica's certificate is for another name; use one of its names in the endpoint or in tlsServerName";
        } else if (!isMutual || !failure.matches("(?s).*(SSL|closed|reset|Broken pipe).*")) {
            return null;
        }
        var certificate = tls.certificate();
        if (certificate == null) {
            return "the replica requires a client certificate; set tlsCertificate";
        }
        Instant expiry = certificate.getNotAfter().toInstant();
        return "the replica rejected the client certificate; "
                + (expiry.isBefore(Instant.now())
                        ? "it expired at " + expiry + ", so renew it"
                        : "use a current one whose CA is in the replica's --client-tls-ca. Its issuer is "
                                + certificate.getIssuerX500Principal());
    }

    /** Every port except a plaintext client port identifies itself in the response to a plaintext HTTP request. */
    private static String httpResponse(String endpoint) {
        InetSocketAddress name = Endpoints.split(endpoint);
        try (var socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(name.getHostString(), name.getPort()), 1_000);
            socket.setSoTimeout(1_000);
            String request = "GET / HTTP/1.1\r\nhost: " + endpoint + "\r\nconnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(ISO_8859_1));
            return new String(socket.getInputStream().readNBytes(4_096), ISO_8859_1);
        } catch (IOException unreachable) {
            return "";
        }
    }
}
