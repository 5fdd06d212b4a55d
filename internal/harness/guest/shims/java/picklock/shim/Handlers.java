package picklock.shim;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import picklock.Handler;
import picklock.Options;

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
            Host.send("declare 0 " + Host.encode(INVARIANT) + " " + Host.encode("true"));
        } else if (Stream.<Class<?>>iterate(c, of -> of != Object.class, Class::getSuperclass)
                .flatMap(of -> Stream.of(of.getDeclaredMethods())).anyMatch(m -> m.getName().equals(INVARIANT))) {
            Host.send("attribute 0 " + Host.encode(INVARIANT) + " " + Host.encode("a helper"));
        }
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
