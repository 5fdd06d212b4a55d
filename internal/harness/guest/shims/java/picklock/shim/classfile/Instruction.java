package picklock.shim.classfile;

/** An element of the linked list that {@link Code} keeps. */
public final class Instruction {
    /** The origin of code that precedes the original body. */
    static final int PROLOGUE = -1;

    int opcode;
    int operand;

    /** The bytes after WIDE, or after the padding of a switch. */
    byte[] extension;

    /** The original offset of this instruction, or of the one that it patches. Jumps there reach the patch too. */
    int origin = PROLOGUE;
    int offset;

    /** Where a jump of the prologue goes. */
    Instruction target;
    Instruction previous;
    Instruction next;

    private final ConstantPool pool;
    private Reference reference;

    Instruction(ConstantPool pool, int opcode, int operand) {
        this.pool = pool;
        this.opcode = opcode;
        this.operand = operand;
    }

    Instruction(ConstantPool pool, Input in) {
        this.pool = pool;
        origin = in.position;
        opcode = in.u1();
        if (opcode == Op.WIDE) {
            extension = in.bytes((in.data[in.position] & 0xFF) == Op.IINC ? 5 : 3);
        } else if (isSwitch()) {
            in.skip(padding(origin));
            Input header = new Input(in.data, in.position + 4);
            int first = header.u4(); // the number of pairs, or the lowest key
            extension = in.bytes(opcode == Op.LOOKUPSWITCH ? 8 + 8 * first : 12 + 4 * (header.u4() - first + 1));
        } else {
            for (int n = Op.operandSize(opcode); n > 0; n--) {
                operand = operand << 8 | in.u1();
            }
            operand = Op.isShortJump(opcode) ? (short) operand : operand;
        }
    }

    /** The table of a switch begins at a multiple of four. */
    static int padding(int offset) {
        return 3 - offset % 4;
    }

    int size() {
        return 1 + (extension == null ? Op.operandSize(opcode) : extension.length + (isSwitch() ? padding(offset) : 0));
    }

    public int opcode() {
        return opcode;
    }

    public Instruction next() {
        return next;
    }

    public boolean isSwitch() {
        return opcode == Op.TABLESWITCH || opcode == Op.LOOKUPSWITCH;
    }

    public boolean isJump() {
        return Op.isShortJump(opcode) || opcode == Op.GOTO_W || opcode == Op.JSR_W;
    }

    public boolean isReturn() {
        return opcode >= Op.IRETURN && opcode <= Op.RETURN;
    }

    public boolean isCall() {
        return opcode >= Op.INVOKEVIRTUAL && opcode <= Op.INVOKEINTERFACE;
    }

    public boolean isFieldAccess() {
        return opcode >= Op.GETSTATIC && opcode <= Op.PUTFIELD;
    }

    /** The member of a call or a field access. */
    public Reference reference() {
        if (reference == null) {
            reference = pool.reference(opcode == Op.INVOKEINTERFACE ? operand >>> 16 : operand);
        }
        return reference;
    }

    /** The class of a NEW. */
    public String type() {
        return pool.className(operand);
    }
}
