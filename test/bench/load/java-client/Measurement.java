import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;

/**
 * Measures a client library, one call at a time. One JVM serves all rounds, so that it keeps its compiled code.
 *
 * <p>Each line of input is {@code ENDPOINT read|write|lock|contend SECONDS WARM_UP_SECONDS PATH}, where the warm-up's time is an
 * upper limit. Each line of output has the calls per second, and the process's CPU time per call in microseconds.
 */
final class Measurement {
    /** HotSpot's optimizing compiler takes on a method after at most this many calls. */
    private static final int WARM_UP_CALLS = 15_000;
    /** A second is quiet if the compilers have worked for less than this. */
    private static final long QUIET_COMPILER_MS = 20;
    /** The warm-up ends after this many quiet seconds in a row. One is too few, because a compilation counts at its end. */
    private static final int QUIET_SECONDS = 5;

    private static final int CONTENDERS = 8;

    interface Call {
        void run() throws Exception;
    }

    /** The lock is at the path with the suffix {@code -lock}. */
    record Client(Call read, Call write, Call lock, AutoCloseable connection) {}

    interface Library {
        Client connect(String endpoint, String path, byte[] data) throws Exception;
    }

    private Measurement() {}

    static void serve(Library library) throws Exception {
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        String connectedTo = null;
        var clients = new ArrayList<Client>();
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = line.split(" ");
            // A new connection runs rare branches, for which HotSpot discards compiled code.
            if (!words[0].equals(connectedTo)) {
                for (Client each : clients) {
                    each.connection().close();
                }
                clients.clear();
                connectedTo = words[0];
            }
            while (clients.size() < (words[1].equals("contend") ? CONTENDERS : 1)) {
                clients.add(library.connect(connectedTo, words[4], new byte[100]));
            }
            List<Call> call = switch (words[1]) {
                case "read" -> List.of(clients.get(0).read());
                case "write" -> List.of(clients.get(0).write());
                case "lock" -> List.of(clients.get(0).lock());
                case "contend" -> clients.stream().map(Client::lock).toList();
                default -> throw new IllegalArgumentException("unknown operation: " + words[1]);
            };
            warmUp(call, Integer.parseInt(words[3]));
            measure(call, Double.parseDouble(words[2]));
        }
    }

    private static void warmUp(List<Call> call, int maxSeconds) throws Exception {
        var compiler = ManagementFactory.getCompilationMXBean();
        long calls = 0;
        for (int second = 0, quiet = 0; second < maxSeconds; second++) {
            long before = compiler.getTotalCompilationTime();
            calls += repeat(call, 1);
            quiet = compiler.getTotalCompilationTime() - before < QUIET_COMPILER_MS ? quiet + 1 : 0;
            if (calls >= WARM_UP_CALLS && quiet >= QUIET_SECONDS) {
                return;
            }
        }
        if (maxSeconds > 0) {
            System.err.println(
                    "the JIT warm-up has reached its limit of " + maxSeconds + " s after " + calls + " calls");
        }
    }

    private static void measure(List<Call> call, double seconds) throws Exception {
        Duration cpu = cpuTime();
        long start = System.nanoTime();
        double calls = repeat(call, seconds);
        double elapsed = (System.nanoTime() - start) / 1e9;
        System.out.println(calls / elapsed + " " + cpuTime().minus(cpu).toNanos() / 1e3 / calls);
    }

    /** Repeats each call on its own thread, and returns the total number of calls. */
    private static long repeat(List<Call> calls, double seconds) throws Exception {
        if (calls.size() == 1) {
            return repeat(calls.get(0), seconds);
        }
        var threads = Executors.newFixedThreadPool(calls.size());
        try {
            long total = 0;
            for (var result : threads.invokeAll(calls.stream()
                    .<Callable<Long>>map(call -> () -> repeat(call, seconds))
                    .toList())) {
                total += result.get();
            }
            return total;
        } finally {
            threads.shutdown();
        }
    }

    private static long repeat(Call call, double seconds) throws Exception {
        long end = System.nanoTime() + (long) (seconds * 1e9);
        long calls = 0;
        do {
            call.run();
            calls++;
        } while (System.nanoTime() - end < 0);
        return calls;
    }

    private static Duration cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    }
}
