package picklock.shim;

import static picklock.shim.Rewriter.list;
import static picklock.shim.Rewriter.shim;

import jdk.internal.org.objectweb.asm.Opcodes;
import jdk.internal.org.objectweb.asm.Type;
import jdk.internal.org.objectweb.asm.tree.AbstractInsnNode;
import jdk.internal.org.objectweb.asm.tree.ClassNode;
import jdk.internal.org.objectweb.asm.tree.FieldInsnNode;
import jdk.internal.org.objectweb.asm.tree.FrameNode;
import jdk.internal.org.objectweb.asm.tree.InsnList;
import jdk.internal.org.objectweb.asm.tree.InsnNode;
import jdk.internal.org.objectweb.asm.tree.JumpInsnNode;
import jdk.internal.org.objectweb.asm.tree.LabelNode;
import jdk.internal.org.objectweb.asm.tree.LdcInsnNode;
import jdk.internal.org.objectweb.asm.tree.MethodInsnNode;
import jdk.internal.org.objectweb.asm.tree.MethodNode;
import jdk.internal.org.objectweb.asm.tree.TypeInsnNode;
import jdk.internal.org.objectweb.asm.tree.VarInsnNode;

/** Changes bytecode so that it keeps the static fields of shared classes in {@link Statics}. */
final class StaticsRewriter implements Opcodes {
    static final String FIELD = "java/lang/reflect/Field";
    static final String ANNOTATION = "sun/reflect/annotation/AnnotationInvocationHandler";

    /** By the sort of a primitive type. */
    private static final String[] BOXES = {"", "Boolean", "Character", "Byte", "Short", "Integer", "Float", "Long",
        "Double"};

    private StaticsRewriter() {}

    /** For a class of the application or its libraries. */
    static void apply(ClassNode owner) {
        Layout own = Layout.of(owner);
        for (MethodNode method : owner.methods) {
            redirectAccesses(own, method.instructions);
            if (!own.hasInitializer || method.instructions.size() == 0) {
                continue;
            }
            if (method.name.equals("<clinit>")) {
                method.name = Statics.INITIALIZER;
                method.access = ACC_PRIVATE | ACC_STATIC | ACC_SYNTHETIC;
                if ((owner.access & ACC_INTERFACE) != 0 && (owner.version & 0xFFFF) < V1_8) {
                    owner.version = V1_8;
                }
            } else if (method.name.equals("<init>") || (method.access & ACC_STATIC) != 0) {
                method.instructions.insert(list(new LdcInsnNode(own.number),
                        shim("Statics", "of", "(I)[Ljava/lang/Object;"), new InsnNode(POP)));
            }
        }
    }

    private static void redirectAccesses(Layout own, InsnList code) {
        for (AbstractInsnNode instruction : code.toArray()) {
            if (instruction instanceof FieldInsnNode field && field.getOpcode() <= PUTSTATIC) {
                Layout through = field.owner.equals(own.name) ? own : Layout.of(field.owner);
                Layout declaring = through == null ? null : through.declaring(field.name);
                int address = declaring == null ? -1 : declaring.address(field.name);
                if (address >= 0) {
                    Type type = Type.getType(field.desc);
                    code.insertBefore(field, field.getOpcode() == PUTSTATIC ? put(type, list(new LdcInsnNode(address)))
                            : get(visibleTo(own, type), list(new LdcInsnNode(address))));
                    code.remove(field);
                }
            } else if (instruction instanceof MethodInsnNode call && call.owner.equals("java/lang/Class")
                    && call.name.equals("forName") && call.desc.startsWith("(Ljava/lang/String;)")) {
                code.insert(call, shim("Reflection", "initialized", "(Ljava/lang/Class;)Ljava/lang/Class;"));
            }
        }
    }

    /** A class may read a field of a type that it may not cast to. It can then use only a superclass of that. */
    private static Type visibleTo(Layout reader, Type type) {
        boolean foreign = type.getSort() == Type.OBJECT
                && !ClassPath.packageOf(type.getInternalName()).equals(ClassPath.packageOf(reader.name));
        Layout layout = foreign ? Layout.of(type.getInternalName()) : null;
        return layout == null || layout.isPublic ? type : visibleTo(reader, Type.getObjectType(layout.superName));
    }

    private static boolean isPrimitive(Type type) {
        return type.getSort() < BOXES.length;
    }

    private static String box(Type type) {
        return isPrimitive(type) ? "java/lang/".concat(BOXES[type.getSort()]) : type.getInternalName();
    }

    /** Completes code that pushes an address. */
    private static InsnList get(Type type, InsnList code) {
        code.add(list(shim("Statics", "get", "(I)Ljava/lang/Object;"), new TypeInsnNode(CHECKCAST, box(type))));
        if (isPrimitive(type)) {
            code.add(new MethodInsnNode(INVOKEVIRTUAL, box(type), type.getClassName() + "Value", "()" + type));
        }
        return code;
    }

    /** The same, for the value that is on the stack. */
    private static InsnList put(Type type, InsnList code) {
        if (isPrimitive(type)) {
            code.insert(new MethodInsnNode(INVOKESTATIC, box(type), "valueOf", "(" + type + ")L" + box(type) + ";"));
        }
        code.add(shim("Statics", "put", "(Ljava/lang/Object;I)V"));
        return code;
    }

    /** For the two classes of the JDK through which {@link Reflection} reads and writes fields. */
    static void applyToJdk(ClassNode owner, MethodNode method) {
        if (owner.name.equals(ANNOTATION) && method.name.equals("invoke")) {
            for (AbstractInsnNode instruction : method.instructions.toArray()) {
                if (instruction.getOpcode() == ARETURN) {
                    method.instructions.insertBefore(instruction,
                            shim("Reflection", "ownConstants", "(Ljava/lang/Object;)Ljava/lang/Object;"));
                }
            }
        } else if (owner.name.equals(FIELD) && (method.access & ACC_PUBLIC) != 0
                && method.desc.startsWith("(Ljava/lang/Object;") && !method.name.equals("equals")) {
            method.instructions.insert(accessor(method));
        }
    }

    /** The new beginning of a method such as Field.getInt or Field.set. */
    private static InsnList accessor(MethodNode method) {
        LabelNode original = new LabelNode();
        InsnList code = addressOfThis();
        code.add(new JumpInsnNode(IFLT, original));
        Type result = Type.getReturnType(method.desc);
        if (result.getSort() == Type.VOID) {
            Type value = Type.getArgumentTypes(method.desc)[1];
            code.add(new VarInsnNode(value.getOpcode(ILOAD), 2));
            code.add(put(value, addressOfThis()));
        } else {
            code.add(get(result, addressOfThis()));
        }
        code.add(list(new InsnNode(result.getOpcode(IRETURN)), original, new FrameNode(F_SAME, 0, null, 0, null),
                new InsnNode(NOP)));
        return code;
    }

    private static InsnList addressOfThis() {
        return list(new VarInsnNode(ALOAD, 0), shim("Reflection", "address", "(Ljava/lang/reflect/Field;)I"));
    }
}
