package picklock.shim.classfile;

/** The opcodes that the shim names, from chapter 6 of the JVM specification. */
public final class Op {
    public static final int NOP = 0;
    public static final int ACONST_NULL = 1;
    public static final int BIPUSH = 16;
    public static final int SIPUSH = 17;
    public static final int LDC = 18;
    public static final int LDC_W = 19;
    public static final int LDC2_W = 20;
    public static final int ILOAD = 21;
    public static final int ALOAD = 25;
    public static final int ALOAD_3 = 45;
    public static final int ISTORE = 54;
    public static final int ASTORE = 58;
    public static final int POP = 87;
    public static final int DUP = 89;
    public static final int DUP2 = 92;
    public static final int IINC = 132;
    public static final int IFEQ = 153;
    public static final int GOTO = 167;
    public static final int JSR = 168;
    public static final int RET = 169;
    public static final int TABLESWITCH = 170;
    public static final int LOOKUPSWITCH = 171;
    public static final int IRETURN = 172;
    public static final int ARETURN = 176;
    public static final int RETURN = 177;
    public static final int GETSTATIC = 178;
    public static final int PUTSTATIC = 179;
    public static final int PUTFIELD = 181;
    public static final int INVOKEVIRTUAL = 182;
    public static final int INVOKESPECIAL = 183;
    public static final int INVOKESTATIC = 184;
    public static final int INVOKEINTERFACE = 185;
    public static final int INVOKEDYNAMIC = 186;
    public static final int NEW = 187;
    public static final int NEWARRAY = 188;
    public static final int ANEWARRAY = 189;
    public static final int ATHROW = 191;
    public static final int CHECKCAST = 192;
    public static final int INSTANCEOF = 193;
    public static final int MONITORENTER = 194;
    public static final int MONITOREXIT = 195;
    public static final int WIDE = 196;
    public static final int MULTIANEWARRAY = 197;
    public static final int IFNULL = 198;
    public static final int IFNONNULL = 199;
    public static final int GOTO_W = 200;
    public static final int JSR_W = 201;

    private Op() {}

    /** Whether its operand is an offset of two bytes. */
    static boolean isShortJump(int opcode) {
        return opcode >= IFEQ && opcode <= JSR || opcode == IFNULL || opcode == IFNONNULL;
    }

    /** The bytes that follow an opcode other than WIDE and the switches. */
    static int operandSize(int opcode) {
        if (opcode >= ILOAD && opcode <= ALOAD || opcode >= ISTORE && opcode <= ASTORE) {
            return 1;
        }
        return switch (opcode) {
            case BIPUSH, LDC, RET, NEWARRAY -> 1;
            case SIPUSH, LDC_W, LDC2_W, IINC, NEW, ANEWARRAY, CHECKCAST, INSTANCEOF -> 2;
            case MULTIANEWARRAY -> 3;
            case INVOKEINTERFACE, INVOKEDYNAMIC, GOTO_W, JSR_W -> 4;
            default -> isShortJump(opcode) || opcode >= GETSTATIC && opcode <= INVOKESTATIC ? 2 : 0;
        };
    }

    /** The variant of ILOAD, ISTORE or IRETURN for a type. */
    static int forType(int opcode, String type) {
        return opcode + switch (type.charAt(0)) {
            case 'J' -> 1;
            case 'F' -> 2;
            case 'D' -> 3;
            case 'L', '[' -> 4;
            case 'V' -> 5;
            default -> 0;
        };
    }
}
