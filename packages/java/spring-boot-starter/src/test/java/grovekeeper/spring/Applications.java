package grovekeeper.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import grovekeeper.CreateOption;
import grovekeeper.GroveClient;
import grovekeeper.junit.GroveExtension;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.PayloadApplicationEvent;

/** Starts applications that have only the starter's beans. The tests' timeout limits all waits. */
final class Applications {
    @ImportAutoConfiguration(GroveAutoConfiguration.class)
    static class Minimal {}

    private Applications() {}

    static SpringApplicationBuilder application(Class<?>... beans) {
        return new SpringApplicationBuilder(Minimal.class).sources(beans).registerShutdownHook(false);
    }

    static String endpoints(GroveExtension grove) {
        return "--grove.endpoints=" + grove.endpoints().get(0);
    }

    static void put(GroveClient client, String path, String text) throws InterruptedException {
        client.put(path, text.getBytes(UTF_8), CreateOption.PARENTS);
    }

    static <T> ApplicationListener<PayloadApplicationEvent<?>> on(Class<T> type, Consumer<T> listener) {
        return new ApplicationListener<>() {
            @Override
            public void onApplicationEvent(PayloadApplicationEvent<?> event) {
                if (type.isInstance(event.getPayload())) {
                    listener.accept(type.cast(event.getPayload()));
                }
            }
        };
    }

    static <T> BlockingQueue<T> eventsOf(ConfigurableApplicationContext context, Class<T> type) {
        var events = new LinkedBlockingQueue<T>();
        context.addApplicationListener(on(type, events::add));
        return events;
    }

    static void until(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            Thread.sleep(10);
        }
    }
}
