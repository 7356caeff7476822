package grovekeeper.spring;

import grovekeeper.ConnectionState;
import grovekeeper.GroveClient;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/** Reports the connection state. It sends no request and creates no client, so a probe never waits for the cluster. */
record GroveHealthIndicator(ConfigurableListableBeanFactory beans) implements HealthIndicator {
    @Override
    public Health health() {
        Health.Builder health = Health.unknown();
        boolean isUp = true;
        for (String name : beans.getBeanNamesForType(GroveClient.class, false, false)) {
            if (beans.containsSingleton(name)) {
                ConnectionState state = beans.getBean(name, GroveClient.class).connectionState();
                isUp &= state.isConnected();
                (isUp ? health.up() : health.down()).withDetail(name, state);
            }
        }
        return health.build();
    }
}
