package grovekeeper;

import java.net.IDN;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** A list of endpoints in the syntax of the {@code grove} command: addresses as {@code host:port}, and their chroots. */
record Endpoints(List<String> addresses, List<String> chroots) {
    private static final Pattern ENTRY =
            Pattern.compile("(\\[[\\p{XDigit}:.]+(?:%[\\w.-]+)?]|(?!\\d+:)[\\p{L}\\p{N}_.-]+):(\\d{1,5})(/.*)?");

    static Endpoints parse(String list) {
        var endpoints = new Endpoints(new ArrayList<>(), new ArrayList<>());
        for (String entry : list.split(",", -1)) {
            if (!entry.isBlank()) {
                endpoints.add(entry.strip());
            }
        }
        if (endpoints.addresses.isEmpty()) {
            throw new IllegalArgumentException("the list of endpoints is empty; add at least one host:port");
        }
        return endpoints;
    }

    private void add(String entry) {
        var parts = ENTRY.matcher(entry);
        int port = parts.matches() ? Integer.parseInt(parts.group(2)) : 0;
        if (port < 1 || port > 65_535) {
            throw invalid(entry, null);
        }
        try {
            addresses.add(IDN.toASCII(parts.group(1)) + ":" + port);
        } catch (IllegalArgumentException e) {
            throw invalid(entry, e);
        }
        chroots.add(parts.group(3) == null ? "" : parts.group(3));
    }

    private static IllegalArgumentException invalid(String entry, Exception cause) {
        return new IllegalArgumentException(
                "invalid endpoint \"" + entry.replaceFirst("[^/]*@", "...@")
                        + "\"; use host:port without a scheme or a user, and commas between"
                        + " endpoints, for example 127.0.0.1:7411,[::1]:7412",
                cause);
    }

    /** Splits one of {@link #addresses}, without a lookup. */
    static InetSocketAddress split(String address) {
        int colon = address.lastIndexOf(':');
        return InetSocketAddress.createUnresolved(
                address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }
}
