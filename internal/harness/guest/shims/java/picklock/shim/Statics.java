package picklock.shim;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;

/**
 * One machine's static fields of the shared classes. Their code is loaded and compiled once, but each machine runs
 * their static initializers itself, as a new JVM would. The {@link StaticsRewriter} sends all uses of the fields here.
 */
public final class Statics {
    /** The name of a static initializer that has become a method. */
    static final String INITIALIZER = "picklock$initialize";

    /** For the JVM's own threads, such as the one that runs finalizers. */
    private static final Statics OUTSIDE = new Statics(0);

    private final long seed;
    private final Map<String, Initialization> unfinished = new HashMap<>();

    /** By the number of a class's layout; null until it is initialized. */
    private Object[][] initialized = new Object[0][];

    /** A static initializer that runs, or has failed. */
    static final class Initialization {
        /** Its own stream, so that the moment at which a class is first needed changes no other draw. */
        final Random entropy;

        private final Thread thread = Thread.currentThread();
        private final Object[] fields;
        private boolean ended;

        private Initialization(Layout layout, long seed) {
            entropy = new Random(seed ^ layout.name.hashCode());
            fields = layout.initialValues.clone();
        }
    }

    Statics(long seed) {
        this.seed = seed;
    }

    static Statics current() {
        return Scheduler.simulated() ? Scheduler.node.statics : OUTSIDE;
    }

    /** Takes a {@link Layout#address}. */
    public static Object get(int address) {
        return of(address >>> 16)[address & 0xFFFF];
    }

    public static void put(Object value, int address) {
        of(address >>> 16)[address & 0xFFFF] = value;
    }

    /** Takes a {@link Layout#number}. */
    public static void initialize(int number) {
        of(number);
    }

    /** The running machine's fields of a class, which is initialized first if need be. */
    private static Object[] of(int number) {
        Statics own = current();
        Object[] fields = number < own.initialized.length ? own.initialized[number] : null;
        return fields != null ? fields : own.initialize(Layout.numbered(number));
    }

    /** Follows section 5.5 of the JVM specification. */
    private Object[] initialize(Layout layout) {
        Initialization begun = unfinished.get(layout.name);
        if (begun == null) {
            return runInitializer(layout);
        }
        if (begun.ended) {
            throw new NoClassDefFoundError("Could not initialize class " + layout.name.replace('/', '.'));
        }
        if (begun.thread == Thread.currentThread() || this == OUTSIDE) {
            return begun.fields;
        }
        return Scheduler.block(() -> begun.ended, Scheduler.NEVER, false) ? of(layout.number) : begun.fields;
    }

    private Object[] runInitializer(Layout layout) {
        Initialization own = new Initialization(layout, seed);
        unfinished.put(layout.name, own);
        Task task = this == OUTSIDE ? null : Scheduler.running;
        Initialization outer = task == null ? null : task.enter(own);
        try {
            for (Layout parent : layout.prerequisites) {
                of(parent.number);
            }
            if (layout.hasInitializer) {
                initializerOf(layout).invokeExact();
            }
        } catch (Error e) {
            throw e;
        } catch (Throwable e) {
            throw new ExceptionInInitializerError(e);
        } finally {
            own.ended = true;
            if (task != null) {
                task.enter(outer);
            }
        }
        unfinished.remove(layout.name);
        if (layout.number >= initialized.length) {
            initialized = Arrays.copyOf(initialized, 2 * layout.number + 64);
        }
        initialized[layout.number] = own.fields;
        return own.fields;
    }

    /** Initializes a class and its superclasses for the running machine, as far as they are shared. */
    static void initializeClass(String name) {
        Layout layout = Layout.of(name);
        if (layout != null && layout.number >= 0) {
            of(layout.number);
        }
    }

    /** Reflection would load the types of all methods of the class, and some may be missing. */
    private static MethodHandle initializerOf(Layout layout) throws ReflectiveOperationException {
        if (layout.initializer == null) {
            Class<?> owner = Class.forName(layout.name.replace('/', '.'), true, ClassLoader.getSystemClassLoader());
            layout.initializer = MethodHandles.privateLookupIn(owner, MethodHandles.lookup())
                    .findStatic(owner, INITIALIZER, MethodType.methodType(void.class));
        }
        return layout.initializer;
    }
}
