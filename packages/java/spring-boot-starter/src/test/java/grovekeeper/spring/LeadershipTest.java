package grovekeeper.spring;

import static grovekeeper.spring.Applications.*;
import static org.assertj.core.api.Assertions.*;

import grovekeeper.GroveClient;
import grovekeeper.GroveException;
import grovekeeper.junit.GroveExtension;
import grovekeeper.spring.LeadershipEvent.Granted;
import grovekeeper.spring.LeadershipEvent.Revoked;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;

class LeadershipTest {
    @RegisterExtension
    static final GroveExtension grove = new GroveExtension();

    final BlockingQueue<LeadershipEvent> events = new LinkedBlockingQueue<>();

    static ConfigurableApplicationContext candidate(String path, Consumer<LeadershipEvent> listener) {
        return application()
                .listeners(on(LeadershipEvent.class, listener))
                .run(endpoints(grove), "--grove.election=" + path);
    }

    @Test
    void shutdownHandsOverAfterTheRunningJob() throws Exception {
        var first = candidate("/shutdown", events::add);
        Leadership leader = events.take().leadership();
        try (var second = candidate("/shutdown", events::add)) {
            Leadership follower = second.getBean(Leadership.class);
            assertThat(follower.ifLeader(term -> fail("a follower ran the job")))
                    .isFalse();
            var closer = new Thread(first::close);
            boolean hasRun = leader.ifLeader(term -> {
                closer.start();
                until(() -> !leader.isLeader());
                assertThat(leader.ifLeader(late -> fail("a job began during the shutdown")))
                        .isFalse();
                // This is longer than closing an election waits for its task.
                assertThat(events.poll(4, TimeUnit.SECONDS)).isNull();
                put(first.getBean(GroveClient.class), "/last-write", "done");
                assertThat(term.isHeld()).isTrue();
            });
            assertThat(hasRun).isTrue();
            assertThat(events.take()).isInstanceOf(Revoked.class).returns(leader, LeadershipEvent::leadership);
            assertThat(events.take()).isInstanceOf(Granted.class).returns(follower, LeadershipEvent::leadership);
            closer.join();
        }
    }

    @Test
    void aJobCanCloseItsContext() throws Exception {
        var context = candidate("/self-close", events::add);
        events.take().leadership().ifLeader(term -> {
            context.close();
            assertThat(events.poll()).isInstanceOf(Revoked.class);
        });
    }

    @Test
    void aLossInterruptsTheJobAndRefusesItsWrites() throws Exception {
        try (var context = candidate("/loss", events::add);
                var operator = GroveClient.connect(grove.endpoints().get(0))) {
            LeadershipEvent granted = events.take();
            granted.leadership().ifLeader(term -> {
                operator.delete(term.node());
                assertThatThrownBy(() -> new CountDownLatch(1).await()).isInstanceOf(InterruptedException.class);
                assertThatThrownBy(() -> put(context.getBean(GroveClient.class), "/stale", ""))
                        .isInstanceOf(GroveException.class)
                        .hasMessageContaining("LOCKEXPIRED");
            });
            assertThat(events.take()).isEqualTo(new Revoked(granted.leadership(), granted.term()));
            assertThat(events.take().term().token())
                    .isGreaterThan(granted.term().token());
        }
    }

    @Test
    void resignsIfAListenerFailsToStartTheWork() throws Exception {
        var isFirst = new AtomicBoolean(true);
        try (var context = candidate("/listener", event -> {
            events.add(event);
            if (isFirst.getAndSet(false)) {
                throw new IllegalStateException("cannot start");
            }
        })) {
            assertThat(events.take()).isInstanceOf(Granted.class);
            assertThat(events.take()).isInstanceOf(Revoked.class);
            assertThat(events.take()).isInstanceOf(Granted.class);
            assertThat(context.getBean(Leadership.class).isLeader()).isTrue();
        }
    }

    @Test
    void publishesSpringIntegrationsEvents() throws Exception {
        var received = new LinkedBlockingQueue<AbstractLeaderEvent>();
        var listener = new ApplicationListener<AbstractLeaderEvent>() {
            @Override
            public void onApplicationEvent(AbstractLeaderEvent event) {
                received.add(event);
            }
        };
        try (var context = application().listeners(listener).run(endpoints(grove), "--grove.election=/roles")) {
            AbstractLeaderEvent granted = received.take();
            assertThat(granted).isInstanceOf(OnGrantedEvent.class).returns("/roles", AbstractLeaderEvent::getRole);
            assertThat(granted.getContext().isLeader()).isTrue();
            granted.getContext().yield();
            assertThat(received.take()).isInstanceOf(OnRevokedEvent.class);
            assertThat(received.take().getSource()).isSameAs(context.getBean(Leadership.class));
        }
    }
}
