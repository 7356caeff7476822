package grovekeeper.spring;

import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;

/** Repeats leadership events as Spring Integration's, which start and stop the endpoints whose role is the election's path. */
final class IntegrationLeaderEvents {
    private record LeaderContext(Leadership leadership) implements Context {
        @Override
        public boolean isLeader() {
            return leadership.isLeader();
        }

        @Override
        public void yield() {
            leadership.resign();
        }

        @Override
        public String getRole() {
            return leadership.path();
        }
    }

    private final ApplicationEventPublisher events;

    IntegrationLeaderEvents(ApplicationEventPublisher events) {
        this.events = events;
    }

    @EventListener
    void repeat(LeadershipEvent event) {
        var context = new LeaderContext(event.leadership());
        events.publishEvent(
                event instanceof LeadershipEvent.Granted
                        ? new OnGrantedEvent(event.leadership(), context, context.getRole())
                        : new OnRevokedEvent(event.leadership(), context, context.getRole()));
    }
}
