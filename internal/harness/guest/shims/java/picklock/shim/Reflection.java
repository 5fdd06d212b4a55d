package picklock.shim;

import static picklock.shim.Hook.Place.CALLS;
import static picklock.shim.Hook.Place.ENTRY;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import jdk.internal.misc.Unsafe;

/** Makes the JDK's reflection see a machine's own {@link Statics}, and its own constants of a shared enum. */
public final class Reflection {
    private static final String CLASS = "java/lang/Class";
    private static final String LOOKUP = "java/lang/invoke/MethodHandles$Lookup";
    private static final Unsafe UNSAFE = Unsafe.getUnsafe();
    private static final long CONSTANTS = UNSAFE.objectFieldOffset(Class.class, "enumConstants");
    private static final long DIRECTORY = UNSAFE.objectFieldOffset(Class.class, "enumConstantDirectory");

    /** The machine whose constants the JDK has cached, for each enum. */
    private static final Map<Class<?>, Long> CACHED_FOR = new HashMap<>();

    private static final Map<List<?>, Method> METHODS = new HashMap<>();

    private Reflection() {}

    /** Null unless the class keeps something in Statics. */
    private static Layout layoutOf(Class<?> c) {
        if (c.getClassLoader() == null || c.getClassLoader() != ClassLoader.getSystemClassLoader()) {
            return null;
        }
        Layout layout = Layout.of(c.getName().replace('.', '/'));
        return layout == null || layout.number < 0 ? null : layout;
    }

    private static int address(Class<?> owner, String field) {
        Layout layout = layoutOf(owner);
        return layout == null ? -1 : layout.address(field);
    }

    private static int address(Field field) {
        return address(field.getDeclaringClass(), field.getName());
    }

    /** Whether a field is in Statics. Field's own methods begin with this question. */
    public static boolean isKept(Field field) {
        return Modifier.isStatic(field.getModifiers()) && address(field) >= 0;
    }

    /** An array of the field's type, with its value as the only element. */
    public static Object toArray(Field field) {
        Object array = Array.newInstance(field.getType(), 1);
        Array.set(array, 0, Statics.get(address(field)));
        return array;
    }

    public static void fromArray(Object array, Field field) throws IllegalAccessException {
        if (Modifier.isFinal(field.getModifiers())) {
            throw new IllegalAccessException("cannot set " + field);
        }
        Statics.put(Array.get(array, 0), address(field));
    }

    @Hook(value = LOOKUP, receiver = true, at = ENTRY)
    public static void ensureInitialized(Object lookup, Class<?> c) {
        initialized(c);
    }

    /** Follows each call of Class.forName(String), which must see its real caller. */
    public static Class<?> initialized(Class<?> c) {
        if (c.getClassLoader() != null) {
            Statics.initializeClass(c.getName().replace('.', '/'));
        }
        return c;
    }

    @Hook(value = CLASS, at = CALLS)
    public static Class<?> forName(String name, boolean initialize, ClassLoader loader) throws ClassNotFoundException {
        Class<?> c = Class.forName(name, initialize, loader);
        return initialize ? initialized(c) : c;
    }

    /**
     * Remembers the public methods of shared classes. The JDK searches for each, and a library's own cache serves only one
     * machine: Lettuce looks up thousands for its first connection.
     */
    @SuppressWarnings("deprecation") // only isAccessible tells whether a caller has changed the object
    @Hook(value = CLASS, receiver = true, at = CALLS)
    public static Method getMethod(Class<?> c, String name, Class<?>[] parameters) throws NoSuchMethodException {
        if (!Scheduler.simulated() || name == null || c.getClassLoader() != ClassLoader.getSystemClassLoader()) {
            return c.getMethod(name, parameters);
        }
        List<?> key = List.of(c.getName(), name, parameters == null ? List.of() : Arrays.asList(parameters.clone()));
        Method known = METHODS.get(key);
        if (known == null || known.isAccessible()) {
            known = c.getMethod(name, parameters);
            METHODS.put(key, known);
        }
        return known;
    }

    @Hook(value = CLASS, receiver = true, at = ENTRY)
    public static void getEnumConstantsShared(Class<?> c) {
        Long machine = Scheduler.node.serial;
        if (layoutOf(c) != null && !machine.equals(CACHED_FOR.get(c))) {
            initialized(c); // first, because another machine may run meanwhile
            CACHED_FOR.put(c, machine);
            UNSAFE.putReferenceVolatile(c, CONSTANTS, null);
            UNSAFE.putReferenceVolatile(c, DIRECTORY, null);
        }
    }

    @Hook(value = CLASS, receiver = true, at = ENTRY)
    public static void enumConstantDirectory(Class<?> c) {
        getEnumConstantsShared(c);
    }

    /** Is given each value of an annotation, which has the enum constants of the machine that read it first. */
    public static Object ownConstants(Object value) {
        if (value instanceof Enum<?> constant && Scheduler.simulated()
                && layoutOf(constant.getDeclaringClass()) != null) {
            return constant.getDeclaringClass().getEnumConstants()[constant.ordinal()];
        }
        if (value instanceof Enum<?>[] copy) {
            for (int i = 0; i < copy.length; i++) {
                copy[i] = (Enum<?>) ownConstants(copy[i]);
            }
        }
        return value;
    }

    @Hook(value = LOOKUP, receiver = true, at = ENTRY)
    public static void findStaticVarHandle(Object lookup, Class<?> owner, String name, Class<?> type) {
        if (address(owner, name) >= 0) {
            throw Stacks.refuse("a handle of the static field " + owner.getName() + "." + name + " is not simulated "
                    + "in a shared class: put the class into a directory of --classpath, and leave it out of --shared");
        }
    }

    @Hook(value = LOOKUP, receiver = true, at = ENTRY)
    public static void findStaticGetter(Object lookup, Class<?> owner, String name, Class<?> type) {
        findStaticVarHandle(lookup, owner, name, type);
    }

    @Hook(value = LOOKUP, receiver = true, at = ENTRY)
    public static void findStaticSetter(Object lookup, Class<?> owner, String name, Class<?> type) {
        findStaticVarHandle(lookup, owner, name, type);
    }

    @Hook(value = LOOKUP, receiver = true, at = ENTRY)
    public static void unreflectVarHandle(Object lookup, Field field) {
        findStaticVarHandle(lookup, field.getDeclaringClass(), field.getName(), field.getType());
    }

    @Hook(value = LOOKUP, receiver = true, at = ENTRY)
    public static void unreflectField(Object lookup, Field field, boolean isSetter) {
        unreflectVarHandle(lookup, field);
    }

    @Hook(value = "sun/misc/Unsafe", receiver = true, at = ENTRY)
    public static void staticFieldOffset(Object unsafe, Field field) {
        unreflectVarHandle(unsafe, field);
    }
}
