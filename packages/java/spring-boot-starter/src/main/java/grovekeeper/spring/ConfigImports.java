package grovekeeper.spring;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.springframework.boot.bootstrap.BootstrapRegistry.InstanceSupplier;
import org.springframework.boot.bootstrap.ConfigurableBootstrapContext;

/**
 * The imports of one application. They are kept outside the environment, whose sources other libraries wrap or replace.
 *
 * @param changes has a permit if an import is new, or if its znodes have changed
 */
record ConfigImports(Map<String, ConfigImport> byRoot, Semaphore changes) {
    static final String BEAN_NAME = "groveConfigImports";

    /** Spring Cloud's refresh resolves the imports again with the same bootstrap context, and so finds the live ones. */
    static ConfigImports of(ConfigurableBootstrapContext bootstrap) {
        if (!bootstrap.isRegistered(ConfigImports.class)) {
            var imports = new ConfigImports(new ConcurrentHashMap<>(), new Semaphore(0));
            bootstrap.register(ConfigImports.class, InstanceSupplier.of(imports));
            bootstrap.addCloseListener(
                    event -> event.getApplicationContext().getBeanFactory().registerSingleton(BEAN_NAME, imports));
        }
        return bootstrap.get(ConfigImports.class);
    }
}
