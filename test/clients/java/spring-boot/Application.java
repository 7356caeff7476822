package example;

import grovekeeper.CreateOption;
import grovekeeper.Election;
import grovekeeper.GroveClient;
import java.util.concurrent.CountDownLatch;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Has a client and an election as beans, and leaves it to Spring to close them. */
@SpringBootApplication
public class Application {
    public static void main(String[] args) {
        SpringApplication.run(Application.class, args);
    }

    @Bean
    GroveClient grove(@Value("${grove.endpoints}") String endpoints) throws InterruptedException {
        return GroveClient.connect(endpoints);
    }

    @Bean
    Election election(GroveClient grove) throws InterruptedException {
        return grove.elect("/spring/leader", new byte[0], leadership -> {
            System.out.println("leading");
            try {
                new CountDownLatch(1).await();
            } finally {
                System.out.println("interrupted, with a valid leadership: " + leadership.isHeld());
            }
        });
    }

    @Bean
    ApplicationRunner announce(GroveClient grove) {
        return arguments -> {
            grove.create("/spring/running", new byte[0], CreateOption.EPHEMERAL, CreateOption.PARENTS);
            System.out.println("running");
        };
    }
}
