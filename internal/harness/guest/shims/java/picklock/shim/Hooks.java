package picklock.shim;

import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picklock.shim.classfile.ClassFile;
import picklock.shim.classfile.Descriptors;
import picklock.shim.classfile.Member;
import picklock.shim.classfile.Reference;

/** The index of the methods that are marked with {@link Hook}. */
final class Hooks {
    /** The classes that have a method whose body is changed. */
    static final Set<String> OWNERS = new HashSet<>();

    private static final Map<String, Target> BODIES = new HashMap<>();

    /** By name and descriptor. */
    private static final Map<String, Map<String, Target>> CALLS = new HashMap<>();

    /** A hook, and the class whose method it replaces. */
    record Target(Reference method, Hook.Place place, String replaced) {}

    static {
        for (Class<?> hooks : List.of(Threads.class, Monitors.class, Clocks.class, Entropy.class, Processes.class,
                Network.class, Interfaces.class, Services.class, Escapes.class, Netty.class, Wheel.class,
                Handoffs.class, Reflection.class, Spinning.class, Logging.class, Futures.class, Spring.class,
                Switches.class, Census.class)) {
            for (Method method : hooks.getMethods()) {
                if (method.isAnnotationPresent(Hook.class)) {
                    add(method, method.getAnnotation(Hook.class));
                }
            }
        }
        // Executors start their threads through this overload.
        BODIES.put("java/lang/Thread.start Ljdk/internal/vm/ThreadContainer;", BODIES.get("java/lang/Thread.start"));
        OWNERS.addAll(List.of(StaticsRewriter.FIELD, StaticsRewriter.ANNOTATION, MethodTypes.OWNER));
        for (String method : Escapes.FORBIDDEN.keySet()) {
            OWNERS.add(method.substring(0, method.indexOf('.')));
        }
    }

    private Hooks() {}

    private static void add(Method method, Hook hook) {
        MethodType type = MethodType.methodType(method.getReturnType(), method.getParameterTypes());
        String descriptor = type.dropParameterTypes(0, hook.receiver() ? 1 : 0).toMethodDescriptorString();
        String name = hook.name().isEmpty() ? method.getName() : hook.name();
        Target target = new Target(Rewriter.shim(method.getDeclaringClass().getSimpleName(), method.getName(),
                type.toMethodDescriptorString()), hook.at(), hook.value());
        if (hook.at() == Hook.Place.CALLS) {
            CALLS.putIfAbsent(name, new HashMap<>());
            CALLS.get(name).put(descriptor, target);
        } else {
            BODIES.put(key(hook.value(), name, descriptor), target);
            OWNERS.add(hook.value());
        }
    }

    private static String key(String owner, String name, String descriptor) {
        StringBuilder key = new StringBuilder(owner + "." + name);
        for (String parameter : Descriptors.parameters(descriptor)) {
            boolean ofLibrary = Rewriter.hasPrefix(parameter, List.of("Lio/", "Lorg/apache/"));
            key.append(' ').append(ofLibrary ? "Ljava/lang/Object;" : parameter);
        }
        return key.toString();
    }

    static Target forBody(Member method) {
        return method.is(Member.BRIDGE) ? null : BODIES.get(key(method.owner.name, method.name(), method.descriptor()));
    }

    static Target forCall(Reference called) {
        Map<String, Target> overloads = CALLS.get(called.name());
        Target target = overloads == null ? null : overloads.get(called.descriptor());
        return target != null && resolves(called.owner(), called, target.replaced()) ? target : null;
    }

    /** Whether a call reaches the method of a class. A subclass of Thread calls sleep under its own name. */
    private static boolean resolves(String owner, Reference called, String declaring) {
        if (owner.equals(declaring) || declaring.equals("java/lang/Object")) {
            return true;
        }
        ClassFile c = ClassPath.read(ClassPath.find(owner));
        return c != null && c.method(called.name(), called.descriptor()) == null
                && resolves(c.superName, called, declaring);
    }
}
