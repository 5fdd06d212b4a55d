package picklock.shim;

import static picklock.shim.Rewriter.shim;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import picklock.shim.classfile.Code;
import picklock.shim.classfile.Member;
import picklock.shim.classfile.Op;
import picklock.shim.classfile.Patch;

/** Prints the errors that would be lost: those that SLF4J discards for want of a backend, and those of pooled tasks. */
public final class Logging {
    static final String DISCARDING = "org/slf4j/helpers/NOPLogger";

    private Logging() {}

    /** Gives the methods of the logger that discards everything a body, for warnings and errors. */
    static void apply(Member method) {
        if (method.name().equals("isWarnEnabled") || method.name().equals("isErrorEnabled")) {
            Code code = method.clearCode();
            code.prepend(code.patch().push(1).op(Op.IRETURN));
        } else if (method.name().equals("warn") || method.name().equals("error")) {
            int first = method.descriptor().startsWith("(Ljava/lang/String;") ? 1 : 2; // after a marker
            Patch call = method.code().patch().push(method.name());
            for (int slot = first; slot < first + 3; slot++) {
                call = slot < method.parameterSlots() ? call.load(slot) : call.op(Op.ACONST_NULL);
            }
            method.code().prepend(call.call(shim("Logging", "log",
                    "(Ljava/lang/String;Ljava/lang/String;Ljava/lang/Object;Ljava/lang/Object;)V")));
        }
    }

    /** It formats in every run, because a toString may have effects, and a traced run must equal an untraced one. */
    public static void log(String level, String format, Object first, Object second) {
        Object[] arguments = first instanceof Object[] all ? all : new Object[] {first, second};
        List<Object> values = new ArrayList<>(Arrays.asList(arguments));
        StringBuilder line = new StringBuilder(level.toUpperCase(Locale.ROOT)).append(' ');
        String[] parts = String.valueOf(format).split("\\{}", -1);
        for (int i = 0; i < parts.length; i++) {
            line.append(i == 0 ? "" : values.isEmpty() ? "{}" : text(values.remove(0))).append(parts[i]);
        }
        for (Object rest : values) {
            if (rest instanceof Throwable error) {
                line.append(": ").append(Stacks.describe(error));
            }
        }
        System.out.println(line);
    }

    private static String text(Object value) {
        try {
            return String.valueOf(value);
        } catch (RuntimeException e) {
            return e.toString();
        }
    }

    /** Does nothing: each machine would print that SLF4J 1 has no backend. */
    @Hook("org/slf4j/helpers/Util")
    public static void report(String message) {}

    /** The same for SLF4J 2. */
    @Hook("org/slf4j/helpers/Reporter")
    public static void warn(String message) {}
}
