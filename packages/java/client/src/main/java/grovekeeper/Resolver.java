package grovekeeper;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicInteger;

/** Finds the current addresses of one endpoint. One lookup runs at a time, and a slow one serves a later dial. */
final class Resolver {
    /** How long a dial waits for a lookup if it could use the result of an earlier one. */
    private static final long FRESH_LOOKUP_WAIT_MS = 100;
    /** Exceeds the 30 s for which the JVM caches an address by default. */
    private static final long JVM_CACHE_MS = 32_000;
    /** The shortest time for which one spelling, and thus one result, is used. */
    private static final long SPELLING_MS_MIN = 250;

    private final InetSocketAddress name;
    private final Executor workers;
    /** Selects one of the addresses. */
    private final AtomicInteger dials = new AtomicInteger();

    private CompletableFuture<Void> lookup;
    /** The sorted result of the last successful lookup. */
    private volatile List<InetAddress> addresses = List.of();

    Resolver(String endpoint, Executor workers) {
        name = Endpoints.split(endpoint);
        this.workers = workers;
    }

    /** Returns the address for the next dial. */
    InetSocketAddress next(Deadline deadline) throws InterruptedException {
        if (addresses.isEmpty()) {
            deadline.await(refresh());
        } else {
            try {
                refresh().get(FRESH_LOOKUP_WAIT_MS, MILLISECONDS);
            } catch (ExecutionException | TimeoutException e) {
                Lifecycle.LOG.debug("Using the previous addresses of {}: {}", name.getHostString(), e.toString());
            }
        }
        List<InetAddress> known = addresses;
        return new InetSocketAddress(known.get(Math.floorMod(dials.getAndIncrement(), known.size())), name.getPort());
    }

    /** Returns true if the last lookup has not found the address. Starts another lookup, and does not block. */
    boolean hasLeft(InetSocketAddress address) {
        refresh();
        return !addresses.contains(address.getAddress());
    }

    private synchronized CompletableFuture<Void> refresh() {
        if (lookup == null || lookup.isDone()) {
            lookup = CompletableFuture.runAsync(this::lookUp, workers);
        }
        return lookup;
    }

    private void lookUp() {
        String host = name.getHostString();
        try {
            addresses = Arrays.stream(find(host))
                    .sorted(Comparator.comparing(InetAddress::getAddress, Resolver::compare))
                    .toList();
        } catch (UnknownHostException e) {
            String detail = "cannot resolve the host (" + e.getMessage() + "); check its spelling and the name server";
            throw GroveException.of(GroveException.Code.CONNECTIONLOSS, "", detail);
        }
    }

    private static InetAddress[] find(String host) throws UnknownHostException {
        String hostsFile = System.getProperty("jdk.net.hosts.file");
        try {
            return hostsFile == null
                    ? InetAddress.getAllByName(spelling(host, NANOSECONDS.toMillis(System.nanoTime())))
                    : findInFile(host, Path.of(hostsFile));
        } catch (IOException e) {
            // An application's own InetAddressResolver may distinguish case.
            return InetAddress.getAllByName(host);
        }
    }

    /** This file replaces DNS in the JVM, which distinguishes case in it, so no other spelling would be found. */
    private static InetAddress[] findInFile(String host, Path file) throws IOException {
        List<InetAddress> found = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            List<String> fields = List.of(line.replaceFirst("#.*", "").strip().split("\\s+"));
            if (fields.stream().skip(1).anyMatch(host::equalsIgnoreCase)) {
                found.addAll(List.of(InetAddress.getAllByName(fields.get(0))));
            }
        }
        return found.isEmpty() ? InetAddress.getAllByName(host) : found.toArray(InetAddress[]::new);
    }

    /** Puts IPv4 first, as the JVM does. */
    private static int compare(byte[] first, byte[] second) {
        return first.length == second.length ? Arrays.compare(first, second) : first.length - second.length;
    }

    /**
     * Returns the name with a mix of upper and lower case that depends on the time. The JVM caches an address for longer than
     * a lock lasts, and only a setting for the whole process changes that. Its cache distinguishes case, but DNS does not.
     */
    private static String spelling(String host, long nowMs) {
        if (host.startsWith("[")) {
            return host;
        }
        long spellings =
                1L << Math.min(7, host.chars().filter(Character::isLetter).count());
        long bits = Math.floorMod(Math.floorDiv(nowMs, Math.max(SPELLING_MS_MIN, JVM_CACHE_MS / spellings)), spellings);
        var result = new StringBuilder();
        for (int at = 0; at < host.length(); at++) {
            char each = host.charAt(at);
            result.append((bits & 1) == 1 ? Character.toUpperCase(each) : Character.toLowerCase(each));
            bits >>= Character.isLetter(each) ? 1 : 0;
        }
        return result.toString();
    }
}
