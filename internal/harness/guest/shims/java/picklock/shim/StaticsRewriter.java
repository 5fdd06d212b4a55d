package picklock.shim;

import jdk.internal.org.objectweb.asm.Opcodes;
import jdk.internal.org.objectweb.asm.Type;
import jdk.internal.org.objectweb.asm.tree.AbstractInsnNode;
import jdk.internal.org.objectweb.asm.tree.ClassNode;
import jdk.internal.org.objectweb.asm.tree.FieldInsnNode;
import jdk.internal.org.objectweb.asm.tree.InsnList;
import jdk.internal.org.objectweb.asm.tree.LdcInsnNode;
import jdk.internal.org.objectweb.asm.tree.MethodInsnNode;
import jdk.internal.org.objectweb.asm.tree.MethodNode;
import jdk.internal.org.objectweb.asm.tree.TypeInsnNode;

/** Changes bytecode so that it keeps the static fields of some classes in {@link Statics}. */
final class StaticsRewriter implements Opcodes {
    /** By the sort of a primitive type. */
    private static final String[] BOXES = {"", "Boolean", "Character", "Byte", "Short", "Integer", "Float", "Long",
        "Double"};

    private StaticsRewriter() {}

    static void apply(ClassNode owner, MethodNode method) {
        if (method.name.equals("<clinit>") && Statics.CLASSES.contains(owner.name)) {
            method.name = Statics.INITIALIZER;
            method.access = ACC_PRIVATE | ACC_STATIC | ACC_SYNTHETIC;
        }
        for (AbstractInsnNode instruction : method.instructions.toArray()) {
            if (instruction instanceof FieldInsnNode field && field.getOpcode() <= PUTSTATIC
                    && Statics.CLASSES.contains(field.owner)) {
                method.instructions.insertBefore(field, replacement(field));
                method.instructions.remove(field);
            }
        }
    }

    private static InsnList replacement(FieldInsnNode field) {
        Type type = Type.getType(field.desc);
        boolean primitive = type.getSort() < BOXES.length;
        String box = primitive ? "java/lang/" + BOXES[type.getSort()] : type.getInternalName();
        InsnList code = Rewriter.list(new LdcInsnNode(Type.getObjectType(field.owner)), new LdcInsnNode(field.name));
        if (field.getOpcode() == PUTSTATIC) {
            if (primitive) {
                code.insert(new MethodInsnNode(INVOKESTATIC, box, "valueOf", "(" + field.desc + ")L" + box + ";"));
            }
            code.add(Rewriter.shim("Statics", "put", "(Ljava/lang/Object;Ljava/lang/Class;Ljava/lang/String;)V"));
            return code;
        }
        code.add(Rewriter.shim("Statics", "get", "(Ljava/lang/Class;Ljava/lang/String;)Ljava/lang/Object;"));
        code.add(new TypeInsnNode(CHECKCAST, box));
        if (primitive) {
            code.add(new MethodInsnNode(INVOKEVIRTUAL, box, type.getClassName() + "Value", "()" + field.desc));
        }
        return code;
    }
}
