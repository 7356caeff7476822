package grovekeeper.junit;

import java.util.List;
import java.util.Optional;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestExecutionListener;

/** Gives each replica a Spring context of its own, and closes that context before the replica stops. */
final class SpringContexts implements ContextCustomizerFactory, TestExecutionListener, Ordered {
    /** Is part of the key under which Spring caches the context. */
    private record CacheKey(Class<?> owner) implements ContextCustomizer {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration merged) {}
    }

    @Override
    public ContextCustomizer createContextCustomizer(Class<?> test, List<ContextConfigurationAttributes> attributes) {
        return SpringReplicas.ownerOf(test).map(CacheKey::new).orElse(null);
    }

    /** After a class, Spring calls its listeners in the reverse order, so this one is the last. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void afterTestClass(TestContext context) {
        Class<?> test = context.getTestClass();
        if (SpringReplicas.ownerOf(test).equals(Optional.of(test))) {
            try {
                context.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
            } finally {
                SpringReplicas.release(test);
            }
        }
    }
}
