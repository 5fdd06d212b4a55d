package picklock.shim.classfile;

/** Writes the stack map frames of patched {@link Code}; see section 4.7.4 of the JVM specification. */
final class FrameWriter {
    private static final String ATTRIBUTE = "StackMapTable";

    // Kinds of frames. The first two ranges are short forms of SAME and ONE_ON_STACK that include the offset.
    private static final int SHORT_RANGE = 64;
    private static final int ONE_ON_STACK = 247;
    private static final int SAME = 251;
    private static final int FULL = 255;

    // The kinds of types that have an operand.
    private static final int OBJECT = 7;
    private static final int UNINITIALIZED = 8;

    private final Code code;
    private final int[] moved;
    private final Output frames = new Output();
    private int count;
    private int previous = -1;

    FrameWriter(Code code, int[] moved) {
        this.code = code;
        this.moved = moved;
    }

    void addTo(Attributes attributes) {
        for (Instruction instruction : code.instructions()) {
            if (instruction.target != null) {
                begin(SAME, instruction.target.offset);
            }
        }
        Input in = code.attributes.open(ATTRIBUTE);
        for (int n = in == null ? 0 : in.u2(), offset = -1; n > 0; n--) {
            int kind = in.u1();
            offset += 1 + (kind < 2 * SHORT_RANGE ? kind % SHORT_RANGE : in.u2());
            copyFrame(in, kind < SHORT_RANGE ? SAME : kind < 2 * SHORT_RANGE ? ONE_ON_STACK : kind, moved[offset]);
        }
        if (code.cleanup != null) {
            begin(FULL, code.cleanup.offset);
            frames.u2(0).u2(1).u1(OBJECT).u2(code.method.owner.pool.addClass("java/lang/Throwable"));
        }
        if (count > 0) {
            attributes.put(ATTRIBUTE, new Output().u2(count).bytes(frames.data, 0, frames.length));
        }
    }

    private void begin(int kind, int offset) {
        frames.u1(kind).u2(offset - previous - 1);
        previous = offset;
        count++;
    }

    private void copyFrame(Input in, int kind, int offset) {
        begin(kind, offset);
        if (kind != FULL) {
            copyTypes(in, kind == ONE_ON_STACK ? 1 : kind - SAME);
            return;
        }
        for (int list = 0; list < 2; list++) { // the variables and the stack
            int types = in.u2();
            frames.u2(types);
            copyTypes(in, types);
        }
    }

    private void copyTypes(Input in, int types) {
        for (int n = types; n > 0; n--) {
            int kind = in.u1();
            frames.u1(kind);
            if (kind == OBJECT) {
                frames.u2(in.u2());
            } else if (kind == UNINITIALIZED) { // the NEW itself, not a patch before it
                frames.u2(code.originals[in.u2()].offset);
            }
        }
    }
}
