package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import grovekeeper.*;
import grovekeeper.spring.*;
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

    Reports(GroveClient grove, Leadership leadership, GroveConfig config) throws InterruptedException {
        this.leadership = leadership;
        settings = config.bind("report", Settings.class); // follows /config/reports/report/title
        orders = grove.queue("/queues/reports");
        grove.put("/reports", new byte[0]);
    }

    @Scheduled(fixedDelayString = "${report.interval:5s}")
    void order() throws InterruptedException {
        leadership.ifLeader(term -> {
            String order = settings.get().title() + " at " + Instant.now() + " in term " + term.token();
            orders.put(order.getBytes(UTF_8)); // fails if the leadership has been lost
            System.out.println("ordered " + order);
        });
    }

    @Scheduled(fixedDelay = 1)
    void write() throws InterruptedException {
        orders.tryTake(Duration.ofSeconds(1), item -> {
            System.out.println("writing " + new String(item.data(), UTF_8)); // repeated after a crash
            item.onCompletion(Op.create("/reports/report-", item.data(), CreateOption.SEQUENTIAL)); // exactly once
        });
    }

    public static void main(String[] args) {
        SpringApplication.run(Reports.class, args);
    }
}
