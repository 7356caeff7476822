package grovekeeper.spring;

import grovekeeper.ConnectionState;
import grovekeeper.GroveClient;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/** Reports the connection state. It creates no client, and a listener keeps each state current, so a probe need not wait. */
final class GroveHealthIndicator implements HealthIndicator, SmartInitializingSingleton {
    private final ConfigurableListableBeanFactory beans;
    private final Set<GroveClient> followed = ConcurrentHashMap.newKeySet();

    GroveHealthIndicator(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public void afterSingletonsInstantiated() {
        states();
    }

    @Override
    public Health health() {
        Map<String, ConnectionState> states = states();
        if (states.isEmpty()) {
            return Health.unknown().build();
        }
        boolean isUp = states.values().stream().allMatch(ConnectionState::isConnected);
        return (isUp ? Health.up() : Health.down()).withDetails(states).build();
    }

    private Map<String, ConnectionState> states() {
        var states = new LinkedHashMap<String, ConnectionState>();
        for (String name : beans.getBeanNamesForType(GroveClient.class, false, false)) {
            if (beans.containsSingleton(name)) {
                GroveClient client = beans.getBean(name, GroveClient.class);
                if (followed.add(client)) {
                    client.onConnectionState(state -> {});
                }
                states.put(name, client.connectionState());
            }
        }
        return states;
    }
}
