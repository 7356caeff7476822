package shop;

import grovekeeper.spring.GroveConfig;
import jakarta.validation.constraints.Min;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.core.convert.converter.Converter;
import org.springframework.stereotype.Component;
import org.springframework.validation.annotation.Validated;

@SpringBootApplication
public class Shop {
    record Price(int cents) {}

    @Validated
    record Settings(String title, @DefaultValue("1") @Min(1) int workers, Price shipping, List<String> hosts) {}

    @Component
    @ConfigurationPropertiesBinding
    static class PriceConverter implements Converter<String, Price> {
        @Override
        public Price convert(String text) {
            return new Price(Integer.parseInt(text.replace(" cents", "")));
        }
    }

    @Component
    static class Checkout {
        final Supplier<Settings> settings;

        Checkout(GroveConfig config) {
            settings = config.bind("shop", Settings.class);
        }
    }

    @Component
    @RefreshScope
    @ConditionalOnBooleanProperty(name = "spring.cloud.refresh.enabled", matchIfMissing = true)
    static class Banner {
        private final String text;

        Banner(@Value("${shop.banner}") String text) {
            this.text = text;
        }

        String text() {
            return text;
        }
    }

    @Component
    @ConfigurationProperties("shop")
    static class Storefront {
        volatile String banner;

        public void setBanner(String banner) {
            this.banner = banner;
        }
    }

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
