package picklock.shim;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import picklock.Handler;
import picklock.Options;
import picklock.shim.classfile.ClassFile;
import picklock.shim.classfile.ConstantPool;
import picklock.shim.classfile.Instruction;
import picklock.shim.classfile.Reference;

/** The calls and the invariant that a job can declare. */
final class Handlers {
    private static final String INVARIANT = "invariant";

    private Handlers() {}

    /** The entry point and the inputs of each. */
    static List<String[]> calls(Class<?> c) {
        Options options = c.getAnnotation(Options.class);
        return options == null ? List.of() : Stream.of(options.calls()).map(call -> call.trim().split(" +")).toList();
    }

    static boolean isConcurrent(Class<?> c) {
        return c.isAnnotationPresent(Options.class) && c.getAnnotation(Options.class).concurrent();
    }

    /** The public method that a call names; null if there is none. */
    private static Method method(Class<?> c, String... call) {
        try {
            Method method = c.getMethod(call[0], Collections.nCopies(call.length - 1, String.class).toArray(Class<?>[]::new));
            method.trySetAccessible(); // its class need not be public
            return method.getDeclaringClass() == Handler.class ? null : method;
        } catch (NoSuchMethodException e) {
            return null;
        }
    }

    static void declare(Class<?> c) {
        List<String[]> calls = calls(c);
        if (calls.isEmpty() && method(c, "run") == null) {
            throw Stacks.refuse(c.getSimpleName() + " needs the method run, or an option such as calls = \"pay order-1\"");
        }
        for (String[] call : calls) {
            if (method(c, call) == null) {
                throw Stacks.refuse(c.getSimpleName() + ": calls needs the public method " + call[0] + "("
                        + String.join(", ", Collections.nCopies(call.length - 1, "String")) + ")");
            }
        }
        Method invariant = method(c, INVARIANT);
        if (invariant != null && List.of(void.class, boolean.class, Boolean.class).contains(invariant.getReturnType())) {
            Host.send("attribute 0 " + Host.encode(INVARIANT) + " " + Host.encode("true"));
        } else if (lineage(c).flatMap(of -> Stream.of(of.getDeclaredMethods())).anyMatch(m -> m.getName().equals(INVARIANT))) {
            Host.send("attribute 0 " + Host.encode(INVARIANT) + " " + Host.encode("a helper"));
        }
    }

    private static Stream<Class<?>> lineage(Class<?> c) {
        return Stream.iterate(c, of -> of != Object.class, Class::getSuperclass);
    }

    /** Whether the code of a job, of its superclasses or of the classes nested in them refers to its invariant. */
    static boolean callsInvariant(Class<?> c) {
        List<Reference> targets = lineage(c).map(of -> of.getName().replace('.', '/'))
                .flatMap(owner -> Stream.of("()V", "()Z", "()Ljava/lang/Boolean;")
                        .map(descriptor -> new Reference(owner, INVARIANT, descriptor)))
                .toList();
        return lineage(c).flatMap(of -> Stream.of(of.getNestMembers())).distinct()
                .map(of -> ClassPath.read(ClassPath.find(of.getName().replace('.', '/')))).filter(Objects::nonNull)
                .flatMap(Handlers::references).anyMatch(targets::contains);
    }

    /** The methods that a class calls or has handles of. An invariant that calls that of its superclass is left out. */
    private static Stream<Reference> references(ClassFile c) {
        Stream<Reference> calls = c.methods.stream().filter(m -> m.hasCode() && !m.name().equals(INVARIANT))
                .flatMap(m -> Stream.of(m.code().instructions())).filter(Instruction::isCall).map(Instruction::reference);
        return Stream.concat(calls, c.pool.indexesOf(ConstantPool.METHOD_HANDLE).stream().map(c.pool::targetOfHandle));
    }

    static void call(Object job, int index) throws ReflectiveOperationException {
        String[] call = calls(job.getClass()).get(index);
        invoke(job, call);
    }

    private static Object invoke(Object job, String... call) throws ReflectiveOperationException {
        try {
            return method(job.getClass(), call).invoke(job, Arrays.copyOfRange(call, 1, call.length, Object[].class));
        } finally {
            Scheduler.checkAlive(); // reflection wraps the error that unwinds the thread
        }
    }

    static boolean holds(Object job, long call) throws ReflectiveOperationException {
        try {
            return !Boolean.FALSE.equals(invoke(job, INVARIANT));
        } catch (InvocationTargetException thrown) {
            Throwable error = thrown.getCause();
            if (Stacks.isDefect(error) && !(error instanceof AssertionError)) {
                Scheduler.node.send("refuse 0 " + Host.encode("the invariant has a programming error: " + error) + " "
                        + Host.encode(Stacks.format(error.getStackTrace())));
            }
            Stacks.raised(call, error);
            return false;
        }
    }
}
