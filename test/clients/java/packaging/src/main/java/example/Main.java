package example;

import grovekeeper.GroveClient;
import grovekeeper.GroveException;
import java.nio.file.Path;

/** Takes a lock, and decodes an error. The arguments are the endpoint and, to use TLS, a CA's file or "jvm". */
public class Main {
    public static void main(String[] args) throws InterruptedException {
        var builder = GroveClient.builder().endpoints(args[0]);
        if (args.length > 1) {
            builder = args[1].equals("jvm") ? builder.tls() : builder.tlsCa(Path.of(args[1]));
        }
        try (var grove = builder.connect();
                var lock = grove.lock("/lock")) {
            System.out.println("held: " + lock.isHeld());
            grove.get("/missing");
        } catch (GroveException.NoNode e) {
            System.out.println(e.code());
        }
    }
}
