package picklock.shim;

import java.lang.invoke.MethodHandle;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picklock.shim.classfile.ClassFile;
import picklock.shim.classfile.Instruction;
import picklock.shim.classfile.Member;

/** The static fields of a class on the class path, as its file declares them. The class need not be loaded. */
final class Layout {
    private static final Map<String, Layout> BY_NAME = new HashMap<>();
    private static final List<Layout> BY_NUMBER = new ArrayList<>();
    private static final Map<String, Object> ZEROS = Map.of("Z", false, "C", '\0', "B", (byte) 0, "S", (short) 0,
            "I", 0, "J", 0L, "F", 0f, "D", 0d);

    final String name;
    final String superName;
    final boolean isPublic;
    final boolean hasInitializer;

    /** The superclass and interfaces that are initialized before it, as far as that runs any code. */
    final List<Layout> prerequisites = new ArrayList<>();

    /** The first values of the fields that {@link Statics} keeps. Constants of the compiler are not among them. */
    final Object[] initialValues;

    /** Its index in a machine's table; -1 if it has nothing to keep or to run. */
    final int number;

    /** Set when a machine first needs it. */
    MethodHandle initializer;

    private final List<String> interfaces;
    private final boolean hasInstanceCode;
    private final Map<String, Integer> modifiers = new HashMap<>();
    private final Map<String, Integer> slots = new HashMap<>();

    /** The source of a generated class is null. */
    private Layout(ClassFile c, URL source) {
        name = c.name;
        superName = c.superName;
        isPublic = Modifier.isPublic(c.access);
        interfaces = c.interfaces;
        hasInstanceCode = hasInstanceCode(c);
        Member code = c.method("<clinit>", "()V");
        boolean kept = source != null && ClassPath.isShared(name, source) && (code == null || canBecomeMethod(code));
        hasInitializer = kept && code != null;
        List<Object> values = new ArrayList<>();
        for (Member field : c.fields) {
            modifiers.put(field.name(), field.access);
            if (kept && field.is(Modifier.STATIC) && (field.constant() == null || !field.is(Modifier.FINAL))) {
                slots.put(field.name(), values.size());
                values.add(field.constant() != null ? field.constant() : ZEROS.get(field.descriptor()));
            }
        }
        initialValues = values.toArray();
        if (source != null && !Modifier.isInterface(c.access)) {
            require(of(superName));
            requireInterfaces(interfaces);
        }
        number = runsInitializers() || !values.isEmpty() ? BY_NUMBER.size() : -1;
        if (number > Short.MAX_VALUE) {
            throw new IllegalStateException("more than 32,768 classes have static state");
        } else if (number >= 0) {
            BY_NUMBER.add(this);
        }
    }

    private static boolean hasInstanceCode(ClassFile c) {
        for (Member method : c.methods) {
            if (!method.is(Modifier.ABSTRACT | Modifier.STATIC)) {
                return true;
            }
        }
        return false;
    }

    private void require(Layout parent) {
        if (parent != null && parent.runsInitializers()) {
            prerequisites.add(parent);
        }
    }

    /** Only interfaces with default methods are initialized with a class, each after those that it extends. */
    private void requireInterfaces(List<String> names) {
        for (String implemented : names) {
            Layout layout = of(implemented);
            if (layout != null) {
                requireInterfaces(layout.interfaces);
                require(layout.hasInstanceCode ? layout : null);
            }
        }
    }

    boolean runsInitializers() {
        return hasInitializer || !prerequisites.isEmpty();
    }

    /** A method in an interface needs the format of Java 8, in which a branch needs a frame that older files lack. */
    private static boolean canBecomeMethod(Member initializer) {
        if (Modifier.isInterface(initializer.owner.access) && initializer.owner.version() < ClassFile.JAVA_6) {
            for (Instruction instruction : initializer.code().instructions()) {
                if (instruction.isJump()) {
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
            BY_NAME.put(name, null); // ends a cycle of superclasses
            URL source = ClassPath.find(name);
            ClassFile c = ClassPath.read(source);
            BY_NAME.put(name, c == null ? null : new Layout(c, source));
        }
        return BY_NAME.get(name);
    }

    /** The layout of a class that is being defined. That of a generated class has only its parents. */
    static synchronized Layout of(ClassFile c) {
        if (!BY_NAME.containsKey(c.name)) {
            URL source = ClassPath.find(c.name);
            BY_NAME.put(c.name, source == null ? null : new Layout(c, source));
        }
        Layout known = BY_NAME.get(c.name);
        return known != null ? known : new Layout(c, null);
    }

    /** The class in which the JVM finds a field that is accessed through this one; null if it has no layout. */
    Layout declaring(String field) {
        if (modifiers.containsKey(field)) {
            return this;
        }
        for (int i = 0; i <= interfaces.size(); i++) {
            Layout layout = of(i < interfaces.size() ? interfaces.get(i) : superName);
            Layout found = layout == null ? null : layout.declaring(field);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    int modifiers(String field) {
        return modifiers.get(field);
    }

    /** The numbers of the class and of one of its fields in one; -1 if that field is not kept. */
    int address(String field) {
        Integer slot = slots.get(field);
        return slot == null ? -1 : number << 16 | slot;
    }
}
