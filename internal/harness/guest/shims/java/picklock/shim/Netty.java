package picklock.shim;

import static picklock.shim.Hook.Place.ARGUMENT;

/** What Netty needs beyond sockets and threads. */
public final class Netty {
    private Netty() {}

    /** A task of an event loop works for whoever submitted it. */
    @Hook(value = "io/netty/util/concurrent/SingleThreadEventExecutor", receiver = true, at = ARGUMENT)
    public static Runnable offerTask(Object executor, Runnable task) {
        Origin origin = Origin.current();
        return () -> origin.run(task);
    }

    /** Asks the JDK, in place of a name server over UDP. */
    @Hook(value = "io/netty/resolver/dns/DnsAddressResolverGroup", receiver = true)
    public static Object newResolver(Object group, Object executor) throws ReflectiveOperationException {
        Class<?> resolver = group.getClass().getClassLoader().loadClass("io.netty.resolver.DefaultNameResolver");
        return resolver.getMethod("asAddressResolver").invoke(resolver.getConstructors()[0].newInstance(executor));
    }

    /** Fails as on a platform without the library, so clients fall back on the JDK's sockets. */
    @Hook("io/netty/util/internal/NativeLibraryLoader")
    public static void load(String name, ClassLoader loader) {
        throw new UnsatisfiedLinkError("the native library " + name + " is not simulated");
    }
}
