package shop;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.autoconfigure.json.JsonTest;
import org.springframework.boot.test.json.JacksonTester;

@JsonTest(properties = "grove.enabled=false")
class SliceTest {
    @Autowired
    JacksonTester<Shop.Price> json;

    @Test
    void runsWithoutACluster(@Value("${shop.title}") String title) throws Exception {
        assertThat(json.write(new Shop.Price(499))).isEqualToJson("{\"cents\": 499}");
        assertThat(title).isEqualTo("packaged");
    }
}
