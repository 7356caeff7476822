package grovekeeper.spring;

import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Refreshes Spring Cloud's beans after a change, before the application's listeners run. A {@code RefreshEvent} would
 * reload all other imports too, and report no keys, because the environment already has the new values.
 */
final class CloudRefresh {
    private final ApplicationContext context;

    CloudRefresh(ApplicationContext context) {
        this.context = context;
    }

    @EventListener
    @Order(Ordered.HIGHEST_PRECEDENCE)
    void refresh(GroveConfigChangedEvent event) {
        GroveConfig.contain(
                "Spring Cloud cannot apply the change",
                () -> context.publishEvent(new EnvironmentChangeEvent(context, event.keys())));
        context.getBeanProvider(RefreshScope.class).ifAvailable(RefreshScope::refreshAll);
    }
}
