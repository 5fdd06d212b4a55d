package picklock.shim;

import static picklock.shim.Hook.Place.CALLS;

import java.lang.Enum.EnumDesc;
import java.lang.invoke.CallSite;
import java.lang.invoke.ConstantCallSite;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodHandles.Lookup;
import java.lang.invoke.MethodType;
import java.lang.runtime.SwitchBootstraps;

/**
 * Links the pattern switches that have enum constants as labels. The JDK remembers the first constant that it sees and
 * compares by identity, but each machine has its own constants of a shared enum.
 */
public final class Switches {
    private static final String BOOTSTRAPS = "java/lang/runtime/SwitchBootstraps";

    private record Constant(Class<?> type, String name) {}

    private Switches() {}

    @Hook(value = BOOTSTRAPS, at = CALLS)
    public static CallSite typeSwitch(Lookup lookup, String name, MethodType type, Object... labels)
            throws ReflectiveOperationException {
        Object[] resolved = labels.clone();
        boolean hasConstant = false;
        for (int i = 0; i < labels.length; i++) {
            if (labels[i] instanceof EnumDesc<?> label) {
                hasConstant = true;
                resolved[i] = new Constant(enumOf(label, lookup), label.constantName());
            }
        }
        return hasConstant ? link(type, resolved) : SwitchBootstraps.typeSwitch(lookup, name, type, labels);
    }

    /** Its labels are the names of constants, and classes. */
    @Hook(value = BOOTSTRAPS, at = CALLS)
    public static CallSite enumSwitch(Lookup lookup, String name, MethodType type, Object... labels)
            throws ReflectiveOperationException {
        Object[] resolved = labels.clone();
        for (int i = 0; i < labels.length; i++) {
            if (labels[i] instanceof String constant) {
                resolved[i] = new Constant(type.parameterType(0), constant);
            }
        }
        return link(type, resolved);
    }

    /** Null if the enum is missing. As in the JDK, such a label matches nothing. */
    private static Class<?> enumOf(EnumDesc<?> label, Lookup lookup) {
        try {
            return Class.class.cast(label.constantType().resolveConstantDesc(lookup));
        } catch (ReflectiveOperationException missing) {
            return null;
        }
    }

    private static CallSite link(MethodType type, Object[] labels) throws ReflectiveOperationException {
        MethodHandle select = MethodHandles.lookup().findStatic(Switches.class, "select",
                MethodType.methodType(int.class, Object[].class, Object.class, int.class));
        return new ConstantCallSite(select.bindTo(labels).asType(type));
    }

    /** The index of the first label that matches. After a guard has failed, the search restarts behind its label. */
    private static int select(Object[] labels, Object value, int restart) {
        if (value == null) {
            return -1;
        }
        int index = restart;
        while (index < labels.length && !matches(labels[index], value)) {
            index++;
        }
        return index;
    }

    /** A switch that can have an enum constant has no strings or numbers as labels. */
    private static boolean matches(Object label, Object value) {
        if (label instanceof Constant constant) {
            return value instanceof Enum<?> given && given.getDeclaringClass() == constant.type()
                    && given.name().equals(constant.name());
        }
        Class<?> type = (Class<?>) label;
        return (type.isPrimitive() ? MethodType.methodType(type).wrap().returnType() : type).isInstance(value);
    }
}
