package shop;

import grovekeeper.spring.GroveConfig;
import java.util.function.Supplier;
import org.springframework.stereotype.Component;

@Component
class Checkout {
    final Supplier<Shop.Settings> settings;

    Checkout(GroveConfig config) {
        settings = config.bind("shop", Shop.Settings.class);
    }
}
