package shop;

import static java.nio.charset.StandardCharsets.UTF_8;

import grovekeeper.CreateOption;
import grovekeeper.GroveClient;
import grovekeeper.spring.GroveConfigChangedEvent;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.util.StringUtils;

/** The application, with the changes that it has reported. The tests' timeout limits all waits. */
record RunningShop(ConfigurableApplicationContext context, BlockingQueue<Set<String>> changes) implements AutoCloseable {
    static RunningShop start(List<String> endpoints, String location, String... arguments) {
        return start(new SpringApplicationBuilder(Shop.class), endpoints, location, arguments);
    }

    static RunningShop start(SpringApplicationBuilder builder, List<String> endpoints, String location, String... arguments) {
        String[] connection = {"--grove.endpoints=" + endpoints.getFirst(), "--location=" + location};
        var context = builder.registerShutdownHook(false).run(StringUtils.concatenateStringArrays(connection, arguments));
        var changes = new LinkedBlockingQueue<Set<String>>();
        context.addApplicationListener(new ApplicationListener<PayloadApplicationEvent<?>>() {
            @Override
            public void onApplicationEvent(PayloadApplicationEvent<?> event) {
                if (event.getPayload() instanceof GroveConfigChangedEvent(Set<String> keys)) {
                    changes.add(keys);
                }
            }
        });
        return new RunningShop(context, changes);
    }

    static void put(GroveClient client, String path, String text) throws InterruptedException {
        client.put(path, text.getBytes(UTF_8), CreateOption.PARENTS);
    }

    Set<String> nextChange() throws InterruptedException {
        return changes.take();
    }

    String property(String key) {
        return context.getEnvironment().getProperty(key);
    }

    Shop.Settings settings() {
        return context.getBean(Checkout.class).settings.get();
    }

    @Override
    public void close() {
        context.close();
    }
}
