package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import grovekeeper.*;
import grovekeeper.spring.*;
import jakarta.annotation.PreDestroy;
import java.time.*;
import java.util.function.Supplier;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.scheduling.annotation.*;

/** The leader orders reports, and every instance writes them. See docs/guides/spring-boot.md. */
@SpringBootApplication
@EnableScheduling
public class Reports {
    record Settings(@DefaultValue("Sales") String title) {}

    private final Leadership leadership;
    private final Supplier<Settings> settings;
    private final WorkQueue orders;
    private final Thread worker;

    Reports(GroveClient grove, Leadership leadership, GroveConfig config) throws InterruptedException {
        this.leadership = leadership;
        settings = config.bind("report", Settings.class); // follows /config/reports/report/title
        orders = grove.queue("/queues/reports");
        grove.put("/reports", new byte[0]);
        worker = Thread.startVirtualThread(() -> orders.work(this::write));
    }

    @Scheduled(fixedDelayString = "${report.interval:5s}")
    void order() throws InterruptedException {
        leadership.ifLeader(term -> {
            String order = settings.get().title() + " at " + Instant.now() + " in term " + term.token();
            orders.put(order.getBytes(UTF_8)); // fails if the leadership has been lost
            System.out.println("ordered " + order);
        });
    }

    private void write(WorkQueue.Item item) {
        System.out.println("writing " + new String(item.data(), UTF_8)); // repeated after a crash
        item.onCompletion(Op.create("/reports/report-", item.data(), CreateOption.SEQUENTIAL)); // exactly once
    }

    @PreDestroy
    void stop() throws InterruptedException {
        worker.interrupt(); // running handlers get 10 s to finish
        worker.join();
    }

    public static void main(String[] args) {
        SpringApplication.run(Reports.class, args);
    }
}
