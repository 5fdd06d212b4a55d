package picklock.shim.classfile;

import java.lang.reflect.Modifier;

/** A field or a method. */
public final class Member {
    // The flags that Modifier does not export.
    public static final int BRIDGE = 0x40;
    public static final int SYNTHETIC = 0x1000;

    public final ClassFile owner;
    public int access;

    private int name;
    private final int descriptor;
    private final Attributes attributes;
    private Code code;

    Member(ClassFile owner, Input in) {
        this.owner = owner;
        access = in.u2();
        name = in.u2();
        descriptor = in.u2();
        attributes = new Attributes(owner.pool, in);
    }

    public String name() {
        return owner.pool.text(name);
    }

    public void rename(String to) {
        name = owner.pool.addText(to);
    }

    public String descriptor() {
        return owner.pool.text(descriptor);
    }

    /** Whether it has any of these flags. */
    public boolean is(int flags) {
        return (access & flags) != 0;
    }

    /** The value that a field has before any initializer runs; null if the file gives none. */
    public Object constant() {
        Input in = attributes.open("ConstantValue");
        return in == null ? null : owner.pool.value(in.u2());
    }

    public boolean declaresException(String type) {
        Input in = attributes.open("Exceptions");
        for (int n = in == null ? 0 : in.u2(); n > 0; n--) {
            if (type.equals(owner.pool.className(in.u2()))) {
                return true;
            }
        }
        return false;
    }

    /** How many local variables a method's receiver and parameters take. */
    public int parameterSlots() {
        int slots = is(Modifier.STATIC) ? 0 : 1;
        for (String parameter : Descriptors.parameters(descriptor())) {
            slots += Descriptors.slots(parameter);
        }
        return slots;
    }

    public boolean hasCode() {
        return !is(Modifier.ABSTRACT | Modifier.NATIVE);
    }

    public Code code() {
        if (code == null) {
            code = new Code(this, attributes.open("Code"));
        }
        return code;
    }

    /** Gives a method an empty body, to which the caller must prepend a new one. */
    public Code clearCode() {
        access &= ~Modifier.NATIVE;
        code = new Code(this, new Input(new Output().u2(0).u2(parameterSlots()).u4(0).u2(0).u2(0).data, 0));
        return code;
    }

    void write(Output out) {
        if (code != null && code.changed) {
            attributes.put("Code", new CodeWriter(code).write());
        }
        attributes.write(out.u2(access).u2(name).u2(descriptor));
    }
}
