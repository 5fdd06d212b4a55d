package picklock.shim.classfile;

import java.util.ArrayList;
import java.util.List;

/** New instructions without jumps, for one place in a method. Types are descriptors. */
public final class Patch {
    final List<Instruction> instructions = new ArrayList<>();
    private final ClassFile owner;

    Patch(ClassFile owner) {
        this.owner = owner;
    }

    private Patch add(int opcode, int operand) {
        instructions.add(new Instruction(owner.pool, opcode, operand));
        return this;
    }

    /** Adds an instruction that has no operand. */
    public Patch op(int opcode) {
        return add(opcode, 0);
    }

    public Patch push(int value) {
        return value == (short) value ? add(Op.SIPUSH, value) : add(Op.LDC_W, owner.pool.addInteger(value));
    }

    public Patch push(long value) {
        return add(Op.LDC2_W, owner.pool.addLong(value));
    }

    public Patch push(String value) {
        return add(Op.LDC_W, owner.pool.addString(value));
    }

    public Patch pushOwnClass() {
        owner.requireVersion(ClassFile.JAVA_5);
        return add(Op.LDC_W, owner.pool.addClass(owner.name));
    }

    /** Loads a parameter that is an object. */
    public Patch load(int slot) {
        return add(Op.ALOAD, slot);
    }

    public Patch load(int slot, String type) {
        return add(Op.forType(Op.ILOAD, type), slot);
    }

    public Patch store(int slot, String type) {
        return add(Op.forType(Op.ISTORE, type), slot);
    }

    public Patch returns(String type) {
        return op(Op.forType(Op.IRETURN, type));
    }

    public Patch cast(String type) {
        return add(Op.CHECKCAST, owner.pool.addClass(Descriptors.internalName(type)));
    }

    /** Calls a static method of a class. */
    public Patch call(Reference method) {
        return call(Op.INVOKESTATIC, method);
    }

    public Patch call(int opcode, Reference method) {
        return add(opcode, owner.pool.addMethod(method));
    }
}
