package picklock.shim.classfile;

import java.util.ArrayList;
import java.util.List;

/** A class whose methods can be patched. All names are internal ones. */
public final class ClassFile {
    public static final int JAVA_5 = 49;
    public static final int JAVA_6 = 50;
    public static final int JAVA_8 = 52;
    private static final int MAGIC = 0xCAFEBABE;

    public final ConstantPool pool;
    public final int access;
    public final String name;
    public final String superName;
    public final List<String> interfaces = new ArrayList<>();
    public final List<Member> fields;
    public final List<Member> methods;

    private final byte[] declaration;
    private final Attributes attributes;
    private int minorVersion;
    private int version;

    /** Throws an IllegalArgumentException if the bytes are not a class file. */
    public ClassFile(byte[] bytes) {
        Input in = new Input(bytes, 0);
        try {
            if (in.u4() != MAGIC) {
                throw new IllegalArgumentException("not a class file");
            }
            minorVersion = in.u2();
            version = in.u2();
            pool = new ConstantPool(in);
            int start = in.position;
            access = in.u2();
            name = pool.className(in.u2());
            superName = pool.className(in.u2());
            for (int n = in.u2(); n > 0; n--) {
                interfaces.add(pool.className(in.u2()));
            }
            declaration = new Input(bytes, start).bytes(in.position - start);
            fields = readMembers(in);
            methods = readMembers(in);
            attributes = new Attributes(pool, in);
        } catch (IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("the class file is damaged", e);
        }
    }

    private List<Member> readMembers(Input in) {
        List<Member> members = new ArrayList<>();
        for (int n = in.u2(); n > 0; n--) {
            members.add(new Member(this, in));
        }
        return members;
    }

    public int version() {
        return version;
    }

    public void requireVersion(int least) {
        if (version < least) {
            version = least;
            minorVersion = 0;
        }
    }

    /** Null if it was compiled without one. */
    public String sourceFile() {
        Input in = attributes.open("SourceFile");
        return in == null ? null : pool.text(in.u2());
    }

    /** Null if the class itself does not declare it. */
    public Member method(String methodName, String descriptor) {
        for (Member method : methods) {
            if (method.name().equals(methodName) && method.descriptor().equals(descriptor)) {
                return method;
            }
        }
        return null;
    }

    /** Throws an IllegalArgumentException if the patches exceed a limit of the format. */
    public byte[] toBytes() {
        Output body = new Output().bytes(declaration); // first, because it adds constants
        for (List<Member> members : List.of(fields, methods)) {
            body.u2(members.size());
            for (Member member : members) {
                member.write(body);
            }
        }
        attributes.write(body);
        Output out = new Output().u4(MAGIC).u2(minorVersion).u2(version);
        pool.write(out);
        return out.bytes(body.data, 0, body.length).toBytes();
    }
}
