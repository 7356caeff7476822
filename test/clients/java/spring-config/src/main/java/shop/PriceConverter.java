package shop;

import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.core.convert.converter.Converter;
import org.springframework.stereotype.Component;

@Component
@ConfigurationPropertiesBinding
class PriceConverter implements Converter<String, Shop.Price> {
    @Override
    public Shop.Price convert(String text) {
        return new Shop.Price(Integer.parseInt(text.replace(" cents", "")));
    }
}
