package picklock.shim;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import jdk.internal.org.objectweb.asm.ClassReader;
import jdk.internal.org.objectweb.asm.MethodVisitor;
import jdk.internal.org.objectweb.asm.Opcodes;
import jdk.internal.org.objectweb.asm.tree.AbstractInsnNode;
import jdk.internal.org.objectweb.asm.tree.ClassNode;
import jdk.internal.org.objectweb.asm.tree.FieldNode;
import jdk.internal.org.objectweb.asm.tree.JumpInsnNode;
import jdk.internal.org.objectweb.asm.tree.MethodNode;

/** The static fields of a class on the class path, as its file declares them. The class need not be loaded. */
final class Layout implements Opcodes {
    private static final Map<String, Layout> BY_NAME = new HashMap<>();
    private static final List<Layout> BY_NUMBER = new ArrayList<>();

    final String name;
    final String superName;
    final boolean isPublic;
    final boolean hasInitializer;

    /** The fields that {@link Statics} keeps for each machine. Constants of the compiler are not among them. */
    final List<FieldNode> fields = new ArrayList<>();

    /** Its index in a machine's table; -1 if it has nothing to keep there. */
    final int number;

    private final List<String> parents;
    private final List<String> declared = new ArrayList<>();

    private Layout(ClassNode c, boolean shared) {
        name = c.name;
        superName = c.superName;
        isPublic = (c.access & ACC_PUBLIC) != 0;
        parents = new ArrayList<>(c.interfaces);
        parents.add(c.superName);
        MethodNode initializer = null;
        for (MethodNode method : c.methods) {
            initializer = method.name.equals("<clinit>") ? method : initializer;
        }
        boolean kept = shared && (initializer == null || canBecomeMethod(c, initializer));
        hasInitializer = kept && initializer != null;
        for (FieldNode field : c.fields) {
            declared.add(field.name);
            if (kept && (field.access & ACC_STATIC) != 0 && (field.value == null || (field.access & ACC_FINAL) == 0)) {
                fields.add(field);
            }
        }
        number = hasInitializer || !fields.isEmpty() ? BY_NUMBER.size() : -1;
        if (number >= 0) {
            BY_NUMBER.add(this);
        }
    }

    /** A method in an interface needs the format of Java 8, in which a branch needs a frame that older files lack. */
    private static boolean canBecomeMethod(ClassNode c, MethodNode initializer) {
        if ((c.access & ACC_INTERFACE) != 0 && (c.version & 0xFFFF) < V1_6) {
            for (AbstractInsnNode instruction : initializer.instructions) {
                if (instruction instanceof JumpInsnNode) {
                    return false;
                }
            }
        }
        return true;
    }

    static synchronized Layout numbered(int number) {
        return BY_NUMBER.get(number);
    }

    /** Takes an internal name. The result is null for a class of the JDK, a generated one and a missing one. */
    static synchronized Layout of(String name) {
        if (!BY_NAME.containsKey(name)) {
            BY_NAME.put(name, read(name));
        }
        return BY_NAME.get(name);
    }

    /** The layout of a class that is being defined. That of a generated class has only its parents. */
    static synchronized Layout of(ClassNode c) {
        Layout known = of(c.name);
        return known != null ? known : new Layout(c, false);
    }

    private static Layout read(String name) {
        URL source = ClassPath.find(name);
        if (source == null) {
            return null;
        }
        ClassNode c = new ClassNode(ASM8) {
            @Override
            public MethodVisitor visitMethod(int access, String method, String descriptor, String signature,
                    String[] exceptions) {
                return method.equals("<clinit>") ? super.visitMethod(access, method, descriptor, null, null) : null;
            }
        };
        try (InputStream in = source.openStream()) {
            new ClassReader(in).accept(c, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
        } catch (IOException | IllegalArgumentException unreadable) { // the JVM reports it if the class is needed
            return null;
        }
        return new Layout(c, ClassPath.isShared(name, source));
    }

    /** The class in which the JVM finds a field that is accessed through this one; null if it has no layout. */
    Layout declaring(String field) {
        if (declared.contains(field)) {
            return this;
        }
        for (String parent : parents) {
            Layout layout = parent == null ? null : of(parent);
            Layout found = layout == null ? null : layout.declaring(field);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /** The numbers of the class and of one of its fields in one; -1 if that field is not kept. */
    int address(String field) {
        for (int slot = 0; slot < fields.size(); slot++) {
            if (fields.get(slot).name.equals(field)) {
                return number << 16 | slot;
            }
        }
        return -1;
    }
}
