package shop;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.stereotype.Component;

@Component
@ConfigurationProperties("shop")
class Storefront {
    volatile String banner;

    public void setBanner(String banner) {
        this.banner = banner;
    }
}
