package shop;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

class Boot3Test {
    @EnableAutoConfiguration
    static class Application {}

    @ParameterizedTest
    @ValueSource(strings = {"--location=grove:/config/shop", "--location=optional:grove:/config/shop", "--location="})
    void failsWithTheCause(String argument) {
        var error = assertThrows(IllegalStateException.class, () -> SpringApplication.run(Application.class, argument));
        assertTrue(error.getMessage().contains("requires Spring Boot 4, but the application has 3.5."), error.getMessage());
    }
}
