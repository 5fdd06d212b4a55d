package picklock.shim;

import java.lang.reflect.Modifier;
import java.util.List;
import picklock.shim.classfile.Code;
import picklock.shim.classfile.Instruction;
import picklock.shim.classfile.Member;
import picklock.shim.classfile.Op;
import picklock.shim.classfile.Reference;

/**
 * Puts preemption points where a thread can touch what another changes: at fields that are not final, monitors, maps
 * and java.util.concurrent. A line has one before the first of these, and one before each write.
 */
final class PointRewriter {
    /** Prefixes of the methods that synchronize, and of the exceptions among them. */
    private static final List<String> SYNCHRONIZING = List.of("java/util/concurrent/", "java/util/Map.",
            "picklock/shim/Monitors.enter", "java/lang/Thread.interrupt", "java/lang/Thread.isInterrupted");
    private static final List<String> LOCAL = List.of("java/util/concurrent/TimeUnit.",
            "java/util/concurrent/ThreadLocalRandom.");

    private PointRewriter() {}

    static void apply(Member method) {
        Code code = method.code();
        String file = method.owner.sourceFile();
        if (method.name().startsWith("<") || file == null) { // no other thread has the object yet
            return;
        }
        int marked = 0;
        for (Instruction instruction : code.instructions()) {
            boolean writes = instruction.opcode() == Op.PUTFIELD || instruction.opcode() == Op.PUTSTATIC;
            int line = code.lineOf(instruction);
            if (line > 0 && (line != marked || writes) && isShared(instruction)) {
                marked = line;
                code.insertBefore(instruction, code.patch().push(file).push(line)
                        .call(Rewriter.shim("Preemption", "point", "(Ljava/lang/String;I)V")));
            }
        }
    }

    private static boolean isShared(Instruction instruction) {
        if (instruction.isCall()) {
            return synchronizes(instruction.reference());
        }
        return instruction.isFieldAccess() && !Modifier.isFinal(modifiers(instruction.reference()));
    }

    static boolean synchronizes(Reference method) {
        String name = method.owner() + "." + method.name();
        return !method.name().equals("<init>") && Rewriter.hasPrefix(name, SYNCHRONIZING)
                && !Rewriter.hasPrefix(name, LOCAL);
    }

    /** A field of the JDK or of a missing class counts as final. */
    static int modifiers(Reference field) {
        Layout through = Layout.of(field.owner());
        Layout declaring = through == null ? null : through.declaring(field.name());
        return declaring == null ? Modifier.FINAL : declaring.modifiers(field.name());
    }
}
