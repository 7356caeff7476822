package shop;

import jakarta.validation.constraints.Min;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.validation.annotation.Validated;

@SpringBootApplication
public class Shop {
    record Price(int cents) {}

    @Validated
    record Settings(String title, @DefaultValue("1") @Min(1) int workers, Price shipping, List<String> hosts) {}

    /** Prints each title, until it is "closed". */
    public static void main(String[] args) throws InterruptedException {
        try (var context = SpringApplication.run(Shop.class, args)) {
            Supplier<Settings> settings = context.getBean(Checkout.class).settings;
            for (String printed = ""; !printed.equals("closed"); Thread.sleep(10)) {
                String title = settings.get().title();
                if (!title.equals(printed)) {
                    System.out.println("title: " + title);
                    printed = title;
                }
            }
        }
    }
}
