package grovekeeper.spring;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.*;
import org.springframework.boot.context.properties.bind.validation.ValidationBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.boot.validation.MessageInterpolatorFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.convert.ConversionService;
import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.format.support.FormattingConversionService;
import org.springframework.util.ClassUtils;
import org.springframework.validation.Validator;
import org.springframework.validation.annotation.Validated;
import org.springframework.validation.beanvalidation.LocalValidatorFactoryBean;

/** Converts and validates as for a {@code @ConfigurationProperties} bean. Spring Boot's own binder for those is not public. */
final class ConfigBinding<T> implements Supplier<T> {
    private final ConfigurableApplicationContext context;
    private final String prefix;
    private final Class<T> type;
    private final List<ConversionService> converters = new ArrayList<>();
    private final List<Validator> validators = new ArrayList<>();
    private final List<ConfigurationPropertiesBindHandlerAdvisor> advisors;
    private volatile T value;

    ConfigBinding(ConfigurableApplicationContext context, String prefix, Class<T> type) {
        this.context = context;
        this.prefix = prefix;
        this.type = type;
        advisors = context.getBeanProvider(ConfigurationPropertiesBindHandlerAdvisor.class)
                .orderedStream()
                .toList();

        var beans = context.getBeanFactory();
        var qualified = new FormattingConversionService();
        DefaultConversionService.addCollectionConverters(qualified);
        if (!ApplicationConversionService.addBeans(qualified, beans, ConfigurationPropertiesBinding.VALUE)
                .isEmpty()) {
            converters.add(qualified);
        }
        if (beans.getConversionService() != null) {
            converters.add(beans.getConversionService());
        }

        if (context.containsBean(EnableConfigurationProperties.VALIDATOR_BEAN_NAME)) {
            validators.add(context.getBean(EnableConfigurationProperties.VALIDATOR_BEAN_NAME, Validator.class));
        }
        if (AnnotationUtils.findAnnotation(type, Validated.class) != null
                && ClassUtils.isPresent("jakarta.validation.Validator", context.getClassLoader())) {
            validators.add(Validator.forInstanceOf(type, constraints()::validate));
        }
        if (Validator.class.isAssignableFrom(type)) {
            validators.add(Validator.forInstanceOf(type, (self, errors) -> ((Validator) self).validate(self, errors)));
        }
    }

    private Validator constraints() {
        var validator = new LocalValidatorFactoryBean();
        validator.setApplicationContext(context);
        validator.setMessageInterpolator(new MessageInterpolatorFactory(context).getObject());
        validator.afterPropertiesSet();
        return validator;
    }

    /** Binds a new object. If that throws, the previous object remains. */
    void update() {
        BindHandler handler = new ValidationBindHandler(validators.toArray(Validator[]::new));
        for (ConfigurationPropertiesBindHandlerAdvisor advisor : advisors) {
            handler = advisor.apply(handler);
        }
        var sources = context.getEnvironment().getPropertySources();
        var binder = new Binder(
                ConfigurationPropertySources.from(sources),
                new PropertySourcesPlaceholdersResolver(sources),
                converters,
                context.getBeanFactory()::copyRegisteredEditorsTo,
                null,
                null);
        value = binder.bindOrCreate(prefix, Bindable.of(type), handler);
    }

    @Override
    public T get() {
        return value;
    }
}
