package shop;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.*;

import grovekeeper.GroveClient;
import grovekeeper.Op;
import grovekeeper.junit.GroveExtension;
import grovekeeper.junit.GroveOptions;
import grovekeeper.junit.GroveReplica;
import grovekeeper.spring.GroveConfig;
import grovekeeper.spring.GroveProperties;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.jar.JarFile;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.CompositePropertySource;
import tools.jackson.databind.json.JsonMapper;

@ExtendWith(OutputCaptureExtension.class)
class ShopTest {
    @RegisterExtension
    static final GroveExtension grove = new GroveExtension();

    private static final String PROD = "--spring.profiles.active=prod";
    private static GroveClient client;

    @BeforeAll
    static void connect() throws Exception {
        client = GroveClient.connect(grove.endpoints().getFirst());
    }

    @AfterAll
    static void disconnect() {
        client.close();
    }

    private static RunningShop start(String location, String... arguments) {
        return RunningShop.start(grove.endpoints(), location, arguments);
    }

    private static void put(String path, String text) throws InterruptedException {
        RunningShop.put(client, path, text);
    }

    private static void groveImport(Path directory, String path) throws Exception {
        var command = new ProcessBuilder("grove", "import", directory.toString(), path).redirectErrorStream(true);
        command.environment().put("GROVE_ENDPOINTS", grove.endpoints().getFirst());
        Process process = command.start();
        String output = new String(process.getInputStream().readAllBytes());
        assertThat(process.waitFor()).as(output).isZero();
    }

    private static void awaitLog(CapturedOutput output, String text) throws InterruptedException {
        while (!output.getAll().contains(text)) {
            Thread.sleep(10);
        }
    }

    @Test
    void theZnodesOfAProfileOverrideItsPackagedFile() throws Exception {
        put("/profiles/shop/banner", "shared");
        put("/profiles,prod/shop/title", "Sale");
        try (var shop = start("grove:/profiles", PROD)) {
            assertThat(shop.settings().title()).isEqualTo("Sale");
            assertThat(shop.property("shop.banner")).isEqualTo("packaged for prod");

            put("/profiles,prod/shop/title", "Clearance");
            assertThat(shop.nextChange()).containsExactly("shop.title");
            assertThat(shop.settings().title()).isEqualTo("Clearance");
        }
    }

    @Test
    void reportsOnlyKeysWhoseEffectiveValueChanged(CapturedOutput output) throws Exception {
        put("/effective/other", "0");
        try (var shop = start("grove:/effective", PROD, "--shop.max-items=3")) {
            put("/effective/shop/banner", "overridden by the profile's file");
            put("/effective/shop/maxItems", "overridden by the argument");
            put("/effective,prod/shop/title", "packaged for prod");
            put("/effective,prod/other", "1");
            assertThat(shop.nextChange()).containsExactly("other");
            put("/effective/last", "1");
            assertThat(shop.nextChange()).containsExactly("last");
            assertThat(output).contains("has changed: [other]").doesNotContain("shop.banner");
        }
    }

    @Test
    void readsTheValuesOfAnImportedDirectoryAsConfigTreeDoes(@TempDir Path conf) throws Exception {
        Files.createDirectory(conf.resolve("db"));
        List<String> texts = List.of("secret\n", "secret\r\n", " secret ", "two\nlines\n", "secret\n\n", "\n", "$1 é\n");
        for (int i = 0; i < texts.size(); i++) {
            Files.writeString(conf.resolve("db/password" + i), texts.get(i));
        }
        groveImport(conf, "/tree");
        try (var shop = start("grove:/tree");
                var reference = start("configtree:" + conf + "/")) {
            assertThat(shop.property("db.password0")).isEqualTo("secret");
            for (int i = 0; i < texts.size(); i++) {
                assertThat(shop.property("db.password" + i)).isEqualTo(reference.property("db.password" + i));
            }
        }
    }

    @Test
    void readsImportedApplicationFilesAsSpringBootDoes(@TempDir Path conf) throws Exception {
        Files.writeString(conf.resolve("application.yml"), """
                shop: {workers: 2, hosts: [a, b, c], max-items: 1}
                first: yml
                ---
                spring.config.activate.on-profile: prod & !dev
                shop.hosts: [d]
                ---
                spring.config.activate.on-profile: dev
                shop.workers: 3
                ---
                spring.config.activate.on-cloud-platform: heroku
                shop.workers: 4
                """);
        Files.writeString(conf.resolve("application.properties"), "first=properties\nshop.maxItems=2\n");
        Files.writeString(conf.resolve("application-prod.yaml"), "shop.title: Sale\n");
        Files.writeString(conf.resolve("application-dev.yml"), "shop.title: Test\n");
        groveImport(conf, "/files");
        try (var shop = start("grove:/files", PROD);
                var reference = start("file:" + conf + "/", PROD)) {
            assertThat(shop.settings())
                    .isEqualTo(reference.settings())
                    .isEqualTo(new Shop.Settings("Sale", 2, null, List.of("d")));
            for (String key : List.of("first", "shop.max-items", "application.yml", "application-dev.yml")) {
                assertThat(shop.property(key)).as(key).isEqualTo(reference.property(key));
            }

            put("/files/application-prod.yaml", "shop.title: Clearance\n");
            assertThat(shop.nextChange()).containsExactly("shop.title");
            put("/files/shop/workers", "5");
            assertThat(shop.nextChange()).containsExactly("shop.workers");
            assertThat(shop.settings()).isEqualTo(new Shop.Settings("Clearance", 5, null, List.of("d")));
        }
    }

    @Test
    void readsAnotherFileIfItIsImportedByName(CapturedOutput output) throws Exception {
        put("/named/shop.yml", "shop: {title: shared, workers: 2}");
        put("/named/shop-prod.yml", "shop.title: Sale");
        try (var shop = start("grove:/named/shop.yml", PROD)) {
            assertThat(shop.settings()).isEqualTo(new Shop.Settings("Sale", 2, null, null));
            assertThat(output).doesNotContain("/named");
        }
        try (var shop = start("grove:/named")) {
            assertThat(shop.property("shop-prod.yml")).isEqualTo("shop.title: Sale");
            assertThat(output).contains("to read it as a file, import grove:/named/shop.yml");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            syntax  | application.yml        | shop: [title                      | cannot parse the znode /syntax/application.yml
            profile | spring/profiles/active | prod                              | /profile sets spring.profiles.active
            nested  | application.properties | spring.config.import=grove:/other | sets spring.config.import
            """)
    void rejectsAnInvalidImportWhileRunningAndAtStartup(String root, String name, String text, String error, CapturedOutput output)
            throws Exception {
        put("/" + root + "/shop/title", "Sale");
        try (var shop = start("grove:/" + root)) {
            put("/" + root + "/" + name, text);
            awaitLog(output, error);
            assertThat(shop.property("shop.title")).isEqualTo("Sale");
            assertThat(shop.changes()).isEmpty();
        }
        assertThatThrownBy(() -> start("grove:/" + root)).hasMessageContaining(error);
    }

    @Test
    void bindValidatesAndUsesTheApplicationsConverters(CapturedOutput output) throws Exception {
        put("/bind/shop/workers", "2");
        put("/bind/shop/shipping", "499 cents");
        try (var shop = start("grove:/bind")) {
            var valid = new Shop.Settings("packaged", 2, new Shop.Price(499), null);
            assertThat(shop.settings()).isEqualTo(valid);

            put("/bind/shop/workers", "-5");
            shop.nextChange();
            assertThat(shop.settings()).isEqualTo(valid);
            assertThat(output).contains("properties are invalid", "rejected value [-5]");
            assertThatThrownBy(() -> start("grove:/bind")).hasStackTraceContaining("rejected value [-5]");

            put("/bind/shop/workers", "3");
            shop.nextChange();
            assertThat(shop.settings().workers()).isEqualTo(3);
        }
    }

    @Test
    void keepsTheValuesOfADeletedMandatoryImport(CapturedOutput output) throws Exception {
        put("/deleted/shop/workers", "2");
        put("/deleted/application-prod.yml", "shop.title: Sale");
        try (var shop = start("grove:/deleted", PROD)) {
            client.deleteSubtree("/deleted");
            awaitLog(output, "Keeping the previous values of grove:/deleted: the imported znode /deleted does not exist");
            shop.context().getBean(ContextRefresher.class).refresh();
            assertThat(shop.property("shop.title")).isEqualTo("Sale");
            assertThat(shop.settings()).isEqualTo(new Shop.Settings("Sale", 2, null, null));
            assertThat(shop.changes()).isEmpty();

            client.multi(Op.create("/deleted", new byte[0]), Op.create("/deleted/shop.workers", "3".getBytes(UTF_8)));
            assertThat(shop.nextChange()).containsExactly("shop.title", "shop.workers");
            assertThat(shop.settings()).isEqualTo(new Shop.Settings("packaged for prod", 3, null, null));
        }
    }

    @Test
    void startsWithoutTheZnodeIfSpringBootIgnoresMissingLocations() {
        try (var shop = start("grove:/missing", "--spring.config.on-not-found=ignore")) {
            assertThat(shop.settings().title()).isEqualTo("packaged");
        }
        assertThatThrownBy(() -> start("grove:/missing,optional:grove:/missing")).hasMessageContaining("does not exist");
    }

    @Test
    void aRefreshDuringAnOutageKeepsTheValues() throws Exception {
        try (var replica = GroveReplica.start(new GroveOptions())) {
            try (var writer = GroveClient.connect(replica.endpoints().getFirst())) {
                RunningShop.put(writer, "/outage/shop/banner", "Sale");
            }
            try (var shop = RunningShop.start(replica.endpoints(), "optional:grove:/outage")) {
                replica.close();
                assertThat(shop.context().getBean(ContextRefresher.class).refresh()).doesNotContain("shop.banner");
                assertThat(shop.context().getBean(Banner.class).text()).isEqualTo("Sale");
            }
        }
    }

    @Test
    void aChangeRefreshesSpringCloudsBeansBeforeAndAfterAManualRefresh() throws Exception {
        put("/cloud/shop/banner", "first");
        try (var shop = start("grove:/cloud")) {
            var banner = shop.context().getBean(Banner.class);
            List<Set<String>> reported = new CopyOnWriteArrayList<>();
            shop.context().addApplicationListener(new ApplicationListener<EnvironmentChangeEvent>() {
                @Override
                public void onApplicationEvent(EnvironmentChangeEvent event) {
                    reported.add(event.getKeys());
                }
            });
            assertThat(banner.text()).isEqualTo("first");
            for (String text : List.of("second", "third")) {
                reported.clear();
                put("/cloud/shop/banner", text);
                shop.nextChange();
                assertThat(banner.text()).isEqualTo(text);
                assertThat(shop.context().getBean(Storefront.class).banner).isEqualTo(text);
                assertThat(reported).containsExactly(Set.of("shop.banner"));
                shop.context().getBean(ContextRefresher.class).refresh();
            }
        }
    }

    @Test
    void followsAnImportThatARefreshAdds(@TempDir Path conf) throws Exception {
        put("/old/shop/title", "Sale");
        put("/new/shop/banner", "first");
        Path file = Files.writeString(conf.resolve("imports.properties"), "spring.config.import=grove:/old");
        try (var shop = start("file:" + file)) {
            Files.writeString(file, "spring.config.import=grove:/old,grove:/new");
            shop.context().getBean(ContextRefresher.class).refresh();
            assertThat(shop.property("shop.banner")).isEqualTo("first");
            put("/new/shop/banner", "second");
            assertThat(shop.nextChange()).containsExactly("shop.banner");
        }
    }

    @Test
    void followsSourcesThatALibraryHasWrapped() throws Exception {
        put("/wrapped/shop/title", "Sale");
        List<String> wrapped = new ArrayList<>();
        var builder = new SpringApplicationBuilder(Shop.class).initializers((ConfigurableApplicationContext context) -> {
            var sources = context.getEnvironment().getPropertySources();
            sources.stream().filter(source -> source.getName().startsWith("grove:")).forEach(source -> {
                var wrapper = new CompositePropertySource(source.getName());
                wrapper.addPropertySource(source);
                sources.replace(source.getName(), wrapper);
                wrapped.add(source.getName());
            });
        });
        try (var shop = RunningShop.start(builder, grove.endpoints(), "grove:/wrapped")) {
            assertThat(wrapped).contains("grove:/wrapped");
            put("/wrapped/shop/workers", "2");
            assertThat(shop.nextChange()).containsExactly("shop.workers");
            assertThat(shop.settings()).isEqualTo(new Shop.Settings("Sale", 2, null, null));
            assertThat(shop.context().getEnvironment().getPropertySources().get("grove:/wrapped"))
                    .isInstanceOf(CompositePropertySource.class);
        }
    }

    @ParameterizedTest
    @CsvSource({"true, shop.orders, shop.orders", "false, shop.orders, shop.orders", "true, checkout, shop.payment"})
    void appliesAndRemovesALogLevel(boolean hasCloudRefresh, String name, String logger) throws Exception {
        put("/logs/shop/title", "Sale");
        try (var shop = start("grove:/logs", "--spring.cloud.refresh.enabled=" + hasCloudRefresh)) {
            var logging = shop.context().getBean(LoggingSystem.class);
            put("/logs/logging.level." + name, "debug");
            shop.nextChange();
            assertThat(logging.getLoggerConfiguration(logger).getEffectiveLevel()).isEqualTo(LogLevel.DEBUG);
            client.delete("/logs/logging.level." + name);
            shop.nextChange();
            assertThat(logging.getLoggerConfiguration(logger).getEffectiveLevel()).isEqualTo(LogLevel.WARN);
        }
    }

    @Test
    void startsWithoutAClientIfDisabled() throws Exception {
        put("/disabled/shop/title", "Sale");
        try (var shop = start("grove:/disabled", "--grove.enabled=false", "--grove.election=/election")) {
            assertThat(shop.settings().title()).isEqualTo("packaged");
            assertThat(shop.context().getBeanNamesForType(GroveClient.class)).isEmpty();
            assertThat(shop.context().getBean(GroveConfig.class).isRunning()).isFalse();
        }
    }

    @Test
    void theStartersJarDescribesItsProperties() throws Exception {
        var location = GroveProperties.class.getProtectionDomain().getCodeSource().getLocation();
        try (var jar = new JarFile(Path.of(location.toURI()).toFile())) {
            var metadata = new JsonMapper().readTree(jar.getInputStream(jar.getEntry("META-INF/spring-configuration-metadata.json")));
            assertThat(metadata.get("properties"))
                    .allSatisfy(property -> assertThat(property.path("description").asString()).isNotBlank())
                    .extracting(property -> property.get("name").asString())
                    .contains("grove.enabled", "grove.endpoints", "grove.tls.server-name");
        }
    }
}
