package picklock.shim.classfile;

import java.util.ArrayList;
import java.util.List;

/** The attributes of a class, a member or a method's code, unparsed. */
final class Attributes {
    private final ConstantPool pool;
    final List<Attribute> all = new ArrayList<>();

    record Attribute(String name, int nameIndex, byte[] content) {
        Input open() {
            return new Input(content, 0);
        }

        Attribute with(Output other) {
            return new Attribute(name, nameIndex, other.toBytes());
        }
    }

    Attributes(ConstantPool pool) {
        this.pool = pool;
    }

    Attributes(ConstantPool pool, Input in) {
        this(pool);
        for (int n = in.u2(); n > 0; n--) {
            int name = in.u2();
            all.add(new Attribute(pool.text(name), name, in.bytes(in.u4())));
        }
    }

    /** Null if there is no such attribute. */
    Input open(String name) {
        for (Attribute attribute : all) {
            if (attribute.name().equals(name)) {
                return attribute.open();
            }
        }
        return null;
    }

    void put(String name, Output content) {
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).name().equals(name)) {
                all.set(i, all.get(i).with(content));
                return;
            }
        }
        all.add(new Attribute(name, pool.addText(name), content.toBytes()));
    }

    void write(Output out) {
        out.u2(all.size());
        for (Attribute attribute : all) {
            out.u2(attribute.nameIndex()).u4(attribute.content().length).bytes(attribute.content());
        }
    }
}
