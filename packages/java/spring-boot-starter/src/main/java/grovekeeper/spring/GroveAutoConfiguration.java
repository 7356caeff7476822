package grovekeeper.spring;

import grovekeeper.ClientObserver;
import grovekeeper.GroveBuilder;
import grovekeeper.GroveClient;
import io.micrometer.core.instrument.MeterRegistry;
import java.lang.management.ManagementFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Primary;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.util.StringUtils;

/** Declares the starter's beans. The client is lazy, so an application that does not inject it starts without Grove. */
@AutoConfiguration
@EnableConfigurationProperties(GroveProperties.class)
public final class GroveAutoConfiguration {
    private static final String ENABLED = "grove.enabled";

    /**
     * Closes the client after all ordinary beans, including those that look it up instead of injecting it. Spring creates
     * a post-processor before them, and destroys beans in the reverse order.
     */
    static final class ClientCloser implements BeanFactoryPostProcessor, DisposableBean {
        private volatile GroveClient client;

        @Override
        public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {}

        @Override
        public void destroy() {
            if (client != null) {
                client.close();
            }
        }
    }

    GroveAutoConfiguration() {}

    @Bean
    static ClientCloser groveClientCloser() {
        return new ClientCloser();
    }

    @Bean(destroyMethod = "")
    @Lazy
    @ConditionalOnBooleanProperty(name = ENABLED, matchIfMissing = true)
    @ConditionalOnMissingBean
    GroveClient groveClient(GroveProperties properties, ObjectProvider<ClientObserver> observer, ClientCloser closer)
            throws InterruptedException {
        GroveBuilder builder = properties.toBuilder();
        observer.ifAvailable(builder::observer);
        closer.client = builder.connect();
        return closer.client;
    }

    @Bean
    GroveConfig groveConfig(ConfigurableApplicationContext context, GroveProperties properties) {
        return new GroveConfig(context, properties);
    }

    @Bean
    @Primary
    @ConditionalOnBooleanProperty(name = ENABLED, matchIfMissing = true)
    @ConditionalOnProperty("grove.election")
    Leadership groveLeadership(GroveClient client, GroveProperties properties, ApplicationEventPublisher events) {
        String name = StringUtils.hasText(properties.clientName())
                ? properties.clientName()
                : ManagementFactory.getRuntimeMXBean().getName();
        return new Leadership(client, properties.election(), name, events);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
    @ConditionalOnBooleanProperty(name = ENABLED, matchIfMissing = true)
    static class WithActuator {
        @Bean
        @ConditionalOnEnabledHealthIndicator("grove")
        @ConditionalOnMissingBean(name = "groveHealthIndicator")
        HealthIndicator groveHealthIndicator(ConfigurableListableBeanFactory beans) {
            return new GroveHealthIndicator(beans);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    static class WithMicrometer {
        @Bean
        @ConditionalOnMissingBean(ClientObserver.class)
        GroveMetrics groveMetrics() {
            return new GroveMetrics();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LockRegistry.class)
    @ConditionalOnBooleanProperty(name = ENABLED, matchIfMissing = true)
    static class WithIntegration {
        @Bean
        @Lazy
        @ConditionalOnMissingBean(LockRegistry.class)
        GroveLockRegistry groveLockRegistry(GroveClient client, GroveProperties properties) {
            return new GroveLockRegistry(client, properties.lockRoot());
        }

        @Bean
        IntegrationLeaderEvents groveIntegrationLeaderEvents(ApplicationEventPublisher events) {
            return new IntegrationLeaderEvents(events);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(RefreshScope.class)
    static class WithCloud {
        @Bean
        CloudRefresh groveCloudRefresh(ConfigurableApplicationContext context) {
            return new CloudRefresh(context);
        }
    }
}
