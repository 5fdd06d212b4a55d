package picklock.shim;

import jdk.internal.misc.Unsafe;

/** The classes on the running stack, which cost far less than its frames. It is never installed as security manager. */
@SuppressWarnings("removal")
final class CallingClasses extends SecurityManager {
    private static final CallingClasses INSTANCE = new CallingClasses();

    private CallingClasses() {}

    /** Whether the JVM has not finished the static initializer of one of them. */
    static boolean anyInitializing() {
        for (Class<?> caller : INSTANCE.getClassContext()) {
            if (Unsafe.getUnsafe().shouldBeInitialized(caller)) {
                return true;
            }
        }
        return false;
    }
}
