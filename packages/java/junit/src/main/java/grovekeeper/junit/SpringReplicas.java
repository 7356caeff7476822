package grovekeeper.junit;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.commons.support.AnnotationSupport;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Finds the replica of a Spring test. It inspects the class, because Spring may load a context before JUnit calls the extension. */
final class SpringReplicas {
    private static final String STARTER = "grovekeeper.spring.GroveAutoConfiguration";
    /** The extensions whose replicas Spring contexts are using, by owner. */
    private static final Map<Class<?>, GroveExtension> IN_USE = new ConcurrentHashMap<>();

    private SpringReplicas() {}

    /** Returns the class that registers the extension: the test class, or one that encloses it. */
    static Optional<Class<?>> ownerOf(Class<?> test) {
        if (test == null || !ClassUtils.isPresent(STARTER, test.getClassLoader())) {
            return Optional.empty();
        }
        if (fieldOf(test).isPresent()) {
            return Optional.of(test);
        }
        Optional<Class<?>> outer = ClassUtils.isInnerClass(test) ? ownerOf(test.getEnclosingClass()) : Optional.empty();
        boolean isAnnotated = AnnotationSupport.findRepeatableAnnotations(test, ExtendWith.class).stream()
                .anyMatch(annotation -> List.of(annotation.value()).contains(GroveExtension.class));
        return outer.isEmpty() && isAnnotated ? Optional.of(test) : outer;
    }

    /** Returns the owner's extension, whose replica runs at least until {@link #release}. */
    static GroveExtension acquire(Class<?> owner) {
        return IN_USE.computeIfAbsent(owner, key -> {
            GroveExtension extension = fieldOf(owner)
                    .map(SpringReplicas::read)
                    .orElseGet(() -> GroveExtension.BY_CLASS.getOrDefault(owner, new GroveExtension()));
            extension.retain();
            return extension;
        });
    }

    static void release(Class<?> owner) {
        Optional.ofNullable(IN_USE.remove(owner)).ifPresent(GroveExtension::release);
    }

    private static Optional<Field> fieldOf(Class<?> test) {
        return AnnotationSupport.findAnnotatedFields(
                        test, RegisterExtension.class, field -> field.getType() == GroveExtension.class)
                .stream()
                .findFirst();
    }

    private static GroveExtension read(Field field) {
        Assert.state(
                Modifier.isStatic(field.getModifiers()),
                "a Spring context outlives the replica of a single test; make the field " + field.getName()
                        + " static");
        ReflectionUtils.makeAccessible(field);
        return (GroveExtension) ReflectionUtils.getField(field, null);
    }
}
