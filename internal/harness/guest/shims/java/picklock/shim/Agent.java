package picklock.shim;

import java.io.IOException;
import java.io.InputStream;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.List;

/** Applies the Rewriter to the JDK and to the shared libraries. */
public final class Agent implements ClassFileTransformer {
    private Agent() {}

    public static void premain(String arguments, Instrumentation jvm) throws IOException, UnmodifiableClassException {
        // A class that is loaded during a transformation is not transformed, so load what that needs now.
        Scheduler.simulated();
        try (InputStream sample = Object.class.getResourceAsStream("Thread.class")) {
            Rewriter.rewrite(sample.readAllBytes(), true, true);
        }
        ClassPath.find("no/Such");
        Reflection.initialized(Object.class);
        jvm.addTransformer(new Agent(), true);
        List<Class<?>> loaded = new ArrayList<>();
        for (Class<?> c : jvm.getAllLoadedClasses()) {
            if (jvm.isModifiableClass(c) && Rewriter.concerns(c.getName().replace('.', '/'))) {
                loaded.add(c);
            }
        }
        jvm.retransformClasses(loaded.toArray(new Class<?>[0]));
    }

    @Override
    public byte[] transform(ClassLoader loader, String name, Class<?> old, ProtectionDomain domain, byte[] code) {
        boolean application = loader != null && loader != ClassLoader.getPlatformClassLoader();
        if (name == null || name.startsWith("jdk/") || !application && !Rewriter.concerns(name)
                || application && loader instanceof NodeLoader) {
            return null;
        }
        try {
            return Rewriter.rewrite(code, application, application && ClassPath.isPreemptible(name));
        } catch (RuntimeException | LinkageError e) { // the JVM uses the class as it is
            Stacks.spoil("picklock cannot instrument " + name + " (" + e
                    + "): report this, with the release of its library");
            return null;
        }
    }
}
