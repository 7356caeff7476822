package grovekeeper.spring;

import java.util.Map;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerGroup;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationContext;

/** Applies changes of {@code logging.level.*}, which Spring Boot reads only at startup. */
final class LogLevels {
    private final ApplicationContext context;
    private Map<String, LogLevel> applied;

    LogLevels(ApplicationContext context) {
        this.context = context;
        applied = read();
    }

    void update() {
        Map<String, LogLevel> levels = read();
        if (!levels.equals(applied)) {
            applied.keySet().stream().filter(name -> !levels.containsKey(name)).forEach(name -> set(name, null));
            levels.forEach(this::set);
            applied = levels;
        }
    }

    private Map<String, LogLevel> read() {
        return Binder.get(context.getEnvironment())
                .bind("logging.level", Bindable.mapOf(String.class, LogLevel.class))
                .orElse(Map.of());
    }

    /** Without a level, a logger inherits its parent's, and the root logger has Spring Boot's default. */
    private void set(String name, LogLevel level) {
        LoggingSystem system = context.getBean(LoggingSystem.class);
        LoggerGroup group = context.getBean(LoggerGroups.class).get(name);
        if (group != null && group.hasMembers()) {
            group.configureLogLevel(level, system::setLogLevel);
        } else if (name.equalsIgnoreCase(LoggingSystem.ROOT_LOGGER_NAME)) {
            system.setLogLevel(null, level == null ? LogLevel.INFO : level);
        } else {
            system.setLogLevel(name, level);
        }
    }
}
