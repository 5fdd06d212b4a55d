package picklock.shim;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import jdk.internal.org.objectweb.asm.ClassReader;
import jdk.internal.org.objectweb.asm.Opcodes;
import jdk.internal.org.objectweb.asm.tree.AbstractInsnNode;
import jdk.internal.org.objectweb.asm.tree.ClassNode;
import jdk.internal.org.objectweb.asm.tree.FieldInsnNode;
import jdk.internal.org.objectweb.asm.tree.FieldNode;
import jdk.internal.org.objectweb.asm.tree.LdcInsnNode;
import jdk.internal.org.objectweb.asm.tree.LineNumberNode;
import jdk.internal.org.objectweb.asm.tree.MethodInsnNode;
import jdk.internal.org.objectweb.asm.tree.MethodNode;

/**
 * Puts preemption points where a thread can touch what another changes: at fields that are not final, monitors, maps
 * and java.util.concurrent. A line has one before the first of these, and one before each write.
 */
final class PointRewriter implements Opcodes {
    /** Prefixes of the methods that synchronize, and of the exceptions among them. */
    private static final List<String> SYNCHRONIZING = List.of("java/util/concurrent/", "java/util/Map.",
            "picklock/shim/Monitors.enter", "java/lang/Thread.interrupt", "java/lang/Thread.isInterrupted");
    private static final List<String> LOCAL = List.of("java/util/concurrent/TimeUnit.",
            "java/util/concurrent/ThreadLocalRandom.");

    private static final Map<String, Boolean> VARIABLE = new ConcurrentHashMap<>();

    private PointRewriter() {}

    static void apply(ClassNode owner, MethodNode method) {
        if (method.name.startsWith("<") || owner.sourceFile == null) { // no other thread has the object yet
            return;
        }
        int line = firstLine(method);
        int marked = 0;
        for (AbstractInsnNode instruction : method.instructions.toArray()) {
            boolean writes = instruction.getOpcode() == PUTFIELD || instruction.getOpcode() == PUTSTATIC;
            if (instruction instanceof LineNumberNode number) {
                line = number.line;
            } else if (line > 0 && (line != marked || writes) && isShared(instruction)) {
                marked = line;
                method.instructions.insertBefore(instruction, Rewriter.list(new LdcInsnNode(owner.sourceFile),
                        new LdcInsnNode(line), Rewriter.shim("Preemption", "point", "(Ljava/lang/String;I)V")));
            }
        }
    }

    /** The monitor of a synchronized method is entered before any line. */
    private static int firstLine(MethodNode method) {
        for (AbstractInsnNode instruction : method.instructions) {
            if (instruction instanceof LineNumberNode number) {
                return number.line;
            }
        }
        return 0;
    }

    private static boolean isShared(AbstractInsnNode instruction) {
        if (instruction instanceof MethodInsnNode call) {
            String name = call.owner + "." + call.name;
            return !call.name.equals("<init>") && Rewriter.hasPrefix(name, SYNCHRONIZING)
                    && !Rewriter.hasPrefix(name, LOCAL);
        }
        if (instruction instanceof FieldInsnNode field) {
            String key = field.owner + "." + field.name;
            if (!VARIABLE.containsKey(key)) {
                VARIABLE.put(key, isVariable(field.owner, field.name));
            }
            return VARIABLE.get(key);
        }
        return false;
    }

    private static boolean isVariable(String owner, String name) {
        if (owner.startsWith("java/")) {
            return false;
        }
        ClassNode c = new ClassNode();
        try {
            new ClassReader(owner).accept(c, ClassReader.SKIP_CODE);
        } catch (IOException | IllegalArgumentException absent) { // an optional dependency
            return false;
        }
        for (FieldNode field : c.fields) {
            if (field.name.equals(name)) {
                return (field.access & ACC_FINAL) == 0;
            }
        }
        return isVariable(c.superName, name);
    }
}
