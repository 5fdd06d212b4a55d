package picklock.shim.classfile;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The constants of a class. An index stays valid, because entries are only appended. */
public final class ConstantPool {
    public static final int UTF8 = 1;
    public static final int METHOD_HANDLE = 15;
    private static final int INTEGER = 3;
    private static final int FLOAT = 4;
    private static final int LONG = 5;
    private static final int DOUBLE = 6;
    private static final int CLASS = 7;
    private static final int STRING = 8;
    private static final int METHOD = 10;
    private static final int NAME_AND_TYPE = 12;
    private static final int STATIC_METHOD_HANDLE = 6;
    private static final int MAX_COUNT = 0xFFFF;

    /** The bytes that follow each tag; 0 if that varies, or if there is no such tag. */
    private static final int[] SIZES = {0, 0, 0, 4, 4, 8, 8, 2, 2, 4, 4, 4, 4, 0, 0, 3, 2, 4, 4, 2, 2};

    private final Output entries = new Output();
    private final Map<String, Integer> added = new HashMap<>();
    private final Map<String, Integer> addedMethods = new HashMap<>();
    private int count;

    /** Where each entry continues after its tag; 0 for the unused index after a long or a double. */
    private int[] offsets;
    private String[] texts;

    ConstantPool(Input in) {
        count = in.u2();
        offsets = new int[count];
        texts = new String[count];
        int start = in.position;
        for (int index = 1; index < count; index++) {
            int tag = in.u1();
            if (tag != UTF8 && (tag >= SIZES.length || SIZES[tag] == 0)) {
                throw new IllegalArgumentException("unknown kind of constant " + tag);
            }
            offsets[index] = in.position - start;
            in.skip(tag == UTF8 ? in.u2() : SIZES[tag]);
            index += tag == LONG || tag == DOUBLE ? 1 : 0;
        }
        entries.bytes(in.data, start, in.position);
    }

    void write(Output out) {
        out.u2(count).bytes(entries.data, 0, entries.length);
    }

    private int tag(int index) {
        return offsets[index] == 0 ? 0 : entries.data[offsets[index] - 1];
    }

    private Input entry(int index) {
        return new Input(entries.data, offsets[index]);
    }

    public List<Integer> indexesOf(int tag) {
        List<Integer> indexes = new ArrayList<>();
        for (int index = 1; index < count; index++) {
            if (tag(index) == tag) {
                indexes.add(index);
            }
        }
        return indexes;
    }

    public String text(int index) {
        if (texts[index] == null) {
            try {
                texts[index] = new DataInputStream(new ByteArrayInputStream(entries.data, offsets[index], entries.length))
                        .readUTF();
            } catch (IOException e) {
                throw new IllegalArgumentException(e);
            }
        }
        return texts[index];
    }

    /** Null for index 0, which is the superclass of Object and the type of a finally block. */
    String className(int index) {
        return index == 0 ? null : text(entry(index).u2());
    }

    Reference reference(int index) {
        Input in = entry(index);
        String owner = className(in.u2());
        Input nameAndType = entry(in.u2());
        return new Reference(owner, text(nameAndType.u2()), text(nameAndType.u2()));
    }

    /** A number or a string. */
    Object value(int index) {
        Input in = entry(index);
        return switch (tag(index)) {
            case INTEGER -> in.u4();
            case FLOAT -> Float.intBitsToFloat(in.u4());
            case LONG -> (long) in.u4() << 32 | in.u4() & 0xFFFFFFFFL;
            case DOUBLE -> Double.longBitsToDouble((long) in.u4() << 32 | in.u4() & 0xFFFFFFFFL);
            default -> text(in.u2());
        };
    }

    public Reference targetOfHandle(int index) {
        return reference(new Input(entries.data, offsets[index] + 1).u2());
    }

    /** Makes a method handle that of a static method. */
    public void redirectHandle(int index, Reference method) {
        Output entry = new Output().u1(STATIC_METHOD_HANDLE).u2(addMethod(method));
        System.arraycopy(entry.data, 0, entries.data, offsets[index], entry.length);
    }

    private int add(Output entry) {
        Integer known = added.putIfAbsent(new String(entry.data, 0, entry.length, ISO_8859_1), count);
        if (known != null) {
            return known;
        }
        int index = count;
        count += entry.data[0] == LONG ? 2 : 1;
        if (count > MAX_COUNT) {
            throw new IllegalArgumentException("the class would have too many constants");
        }
        if (count > offsets.length) {
            offsets = Arrays.copyOf(offsets, 2 * count);
            texts = Arrays.copyOf(texts, 2 * count);
        }
        offsets[index] = entries.length + 1;
        entries.bytes(entry.data, 0, entry.length);
        return index;
    }

    int addText(String text) {
        ByteArrayOutputStream encoded = new ByteArrayOutputStream();
        try {
            new DataOutputStream(encoded).writeUTF(text);
        } catch (IOException e) {
            throw new IllegalArgumentException(e);
        }
        return add(new Output().u1(UTF8).bytes(encoded.toByteArray()));
    }

    int addInteger(int value) {
        return add(new Output().u1(INTEGER).u4(value));
    }

    int addLong(long value) {
        return add(new Output().u1(LONG).u4((int) (value >> 32)).u4((int) value));
    }

    int addString(String value) {
        return add(new Output().u1(STRING).u2(addText(value)));
    }

    int addClass(String name) {
        return add(new Output().u1(CLASS).u2(addText(name)));
    }

    int addMethod(Reference method) {
        String key = method.owner() + "." + method.name() + method.descriptor();
        if (!addedMethods.containsKey(key)) {
            int type = add(new Output().u1(NAME_AND_TYPE).u2(addText(method.name())).u2(addText(method.descriptor())));
            addedMethods.put(key, add(new Output().u1(METHOD).u2(addClass(method.owner())).u2(type)));
        }
        return addedMethods.get(key);
    }
}
