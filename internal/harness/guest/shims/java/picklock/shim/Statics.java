package picklock.shim;

import java.lang.reflect.Array;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Gives each machine its own static fields of a few shared classes: those that keep a thread, a counter or a cache
 * there. The {@link StaticsRewriter} sends all uses of the fields here, and turns the static initializer into a method.
 */
public final class Statics {
    static final String INITIALIZER = "picklock$initialize";
    static final Set<String> CLASSES = Set.of("org/apache/commons/pool2/impl/EvictionTimer",
            "io/netty/util/concurrent/GlobalEventExecutor", "io/netty/channel/DefaultChannelId",
            "org/redisson/connection/ServiceManager");

    private Statics() {}

    private static Map<String, Object> of(Class<?> owner) throws Throwable {
        Map<String, Object> fields = Scheduler.node.statics.get(owner);
        if (fields == null) {
            fields = new HashMap<>();
            Scheduler.node.statics.put(owner, fields);
            for (Method method : owner.getDeclaredMethods()) {
                if (method.getName().equals(INITIALIZER)) {
                    initialize(method);
                }
            }
        }
        return fields;
    }

    private static void initialize(Method initializer) throws Throwable {
        try {
            initializer.setAccessible(true);
            initializer.invoke(null);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    public static Object get(Class<?> owner, String name) throws Throwable {
        Map<String, Object> fields = of(owner);
        if (!fields.containsKey(name)) { // the zero value of its type
            fields.put(name, Array.get(Array.newInstance(owner.getDeclaredField(name).getType(), 1), 0));
        }
        return fields.get(name);
    }

    public static void put(Object value, Class<?> owner, String name) throws Throwable {
        of(owner).put(name, value);
    }
}
