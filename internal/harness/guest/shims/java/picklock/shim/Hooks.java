package picklock.shim;

import java.io.IOException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import jdk.internal.org.objectweb.asm.ClassReader;
import jdk.internal.org.objectweb.asm.Opcodes;
import jdk.internal.org.objectweb.asm.Type;
import jdk.internal.org.objectweb.asm.tree.ClassNode;
import jdk.internal.org.objectweb.asm.tree.MethodNode;

/** The index of the methods that are marked with {@link Hook}. */
final class Hooks {
    /** The classes that have a method whose body is changed. */
    static final Set<String> OWNERS = new HashSet<>();

    private static final Map<String, Target> BODIES = new HashMap<>();
    private static final Map<String, Target> CALLS = new HashMap<>();

    /** A hook, and the class whose method it replaces. */
    record Target(String owner, String name, String descriptor, Hook.Place place, String replaced) {}

    static {
        for (Class<?> hooks : List.of(Threads.class, Monitors.class, Clocks.class, Entropy.class, Processes.class,
                Network.class, Interfaces.class, Services.class, Escapes.class, Netty.class, Wheel.class,
                Handoffs.class, Reflection.class, Spinning.class, Logging.class)) {
            for (Method method : hooks.getMethods()) {
                if (method.isAnnotationPresent(Hook.class)) {
                    add(method, method.getAnnotation(Hook.class));
                }
            }
        }
        // The executors of JDK 21 start their threads through this overload.
        BODIES.put("java/lang/Thread.start Ljdk/internal/vm/ThreadContainer;", BODIES.get("java/lang/Thread.start"));
        OWNERS.addAll(List.of(StaticsRewriter.FIELD, StaticsRewriter.ANNOTATION));
        for (String method : Escapes.FORBIDDEN.keySet()) {
            OWNERS.add(method.substring(0, method.indexOf('.')));
        }
    }

    private Hooks() {}

    private static void add(Method method, Hook hook) {
        Type[] all = Type.getArgumentTypes(method);
        Type[] parameters = Arrays.copyOfRange(all, hook.receiver() ? 1 : 0, all.length);
        String name = hook.name().isEmpty() ? method.getName() : hook.name();
        String signature = name + Type.getMethodDescriptor(Type.getReturnType(method), parameters);
        Target target = new Target(Type.getInternalName(method.getDeclaringClass()), method.getName(),
                Type.getMethodDescriptor(method), hook.at(), hook.value());
        if (hook.at() == Hook.Place.CALLS) {
            CALLS.put(signature, target);
        } else {
            BODIES.put(key(hook.value(), name, parameters), target);
            OWNERS.add(hook.value());
        }
    }

    private static String key(String owner, String name, Type[] parameters) {
        StringBuilder key = new StringBuilder(owner + "." + name);
        for (Type parameter : parameters) {
            boolean ofLibrary = Rewriter.hasPrefix(parameter.getDescriptor(), List.of("Lio/", "Lorg/apache/"));
            key.append(' ').append(ofLibrary ? "Ljava/lang/Object;" : parameter);
        }
        return key.toString();
    }

    static Target forBody(String owner, MethodNode method) {
        boolean isBridge = (method.access & Opcodes.ACC_BRIDGE) != 0;
        return isBridge ? null : BODIES.get(key(owner, method.name, Type.getArgumentTypes(method.desc)));
    }

    static Target forCall(String owner, String signature) {
        Target target = CALLS.get(signature);
        return target != null && resolves(owner, signature, target.replaced()) ? target : null;
    }

    /** Whether a call reaches the method of a class. A subclass of Thread calls sleep under its own name. */
    private static boolean resolves(String owner, String signature, String declaring) {
        if (owner.equals(declaring) || declaring.equals("java/lang/Object")) {
            return true;
        }
        if (owner.startsWith("java/")) {
            return false;
        }
        ClassNode c = new ClassNode();
        try {
            new ClassReader(owner).accept(c, ClassReader.SKIP_CODE);
        } catch (IOException absent) { // an optional dependency
            return false;
        }
        for (MethodNode method : c.methods) {
            if (signature.equals(method.name + method.desc)) {
                return false;
            }
        }
        return resolves(c.superName, signature, declaring);
    }
}
