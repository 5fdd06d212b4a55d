package picklock.shim.classfile;

/** Writes patched {@link Code}, and moves everything that refers to an offset in it. */
final class CodeWriter {
    private static final int MAX_LENGTH = 0xFFFF;

    private final Code code;
    private final Instruction[] instructions;
    private final Output out = new Output();

    /** The new offset for each original one. */
    private final int[] moved;
    private int length;

    CodeWriter(Code code) {
        this.code = code;
        instructions = code.instructions();
        moved = new int[code.length + 1];
    }

    Output write() {
        do {
            assignOffsets();
        } while (widenJumps());
        boolean hasPrologue = instructions[0].origin == Instruction.PROLOGUE;
        out.u2(Math.max(code.maxStack + 2, hasPrologue ? code.method.parameterSlots() + 4 : 0));
        out.u2(code.maxLocals).u4(length);
        for (Instruction instruction : instructions) {
            write(instruction);
        }
        out.u2(code.handlers.size() + (code.cleanup == null ? 0 : 1));
        for (Code.Handler handler : code.handlers) {
            out.u2(moved[handler.start()]).u2(moved[handler.end()]).u2(moved[handler.target()]).u2(handler.type());
        }
        if (code.cleanup != null) {
            out.u2(code.entered.next.offset).u2(code.cleanup.offset).u2(code.cleanup.offset).u2(0);
        }
        movedAttributes().write(out);
        return out;
    }

    private void assignOffsets() {
        length = 0;
        for (Instruction instruction : instructions) {
            instruction.offset = length;
            if (instruction.origin != instruction.previous.origin) {
                moved[instruction.origin] = length;
            }
            length += instruction.size();
        }
        if (code.cleanup == null) {
            moved[code.length] = length;
        }
        if (length > MAX_LENGTH) {
            throw tooLarge("be longer than 64 KB");
        }
    }

    /** Reports whether any jump has grown. A condition has no wide form, and a detour would need a new frame. */
    private boolean widenJumps() {
        boolean grown = false;
        for (Instruction jump : instructions) {
            if (Op.isShortJump(jump.opcode) && distance(jump, jump.operand) != (short) distance(jump, jump.operand)) {
                if (jump.opcode != Op.GOTO && jump.opcode != Op.JSR) {
                    throw tooLarge("have a conditional jump over more than 32 KB");
                }
                jump.opcode += Op.GOTO_W - Op.GOTO;
                grown = true;
            }
        }
        return grown;
    }

    private IllegalArgumentException tooLarge(String why) {
        return new IllegalArgumentException("the method " + code.method.name() + " would " + why);
    }

    private int distance(Instruction jump, int original) {
        return (jump.target != null ? jump.target.offset : moved[jump.origin + original]) - jump.offset;
    }

    private void write(Instruction instruction) {
        out.u1(instruction.opcode);
        if (instruction.isSwitch()) {
            out.bytes(new byte[Instruction.padding(instruction.offset)]);
            Input in = new Input(instruction.extension, 0);
            for (int word = 0; in.position < in.data.length; word++) {
                boolean isJump = word == 0 || word >= 3 && (instruction.opcode == Op.TABLESWITCH || word % 2 == 1);
                out.u4(isJump ? distance(instruction, in.u4()) : in.u4());
            }
        } else if (instruction.extension != null) {
            out.bytes(instruction.extension);
        } else {
            int operand = instruction.isJump() ? distance(instruction, instruction.operand) : instruction.operand;
            for (int n = Op.operandSize(instruction.opcode) - 1; n >= 0; n--) {
                out.u1(operand >> 8 * n);
            }
        }
    }

    private Attributes movedAttributes() {
        Attributes attributes = new Attributes(code.method.owner.pool);
        for (Attributes.Attribute attribute : code.attributes.all) {
            switch (attribute.name()) {
                case "LineNumberTable" -> attributes.all.add(attribute.with(movedLines(attribute.open())));
                case "LocalVariableTable" -> attributes.all.add(attribute.with(movedVariables(attribute.open())));
                default -> { } // frames follow, and a running program cannot see the others
            }
        }
        if (code.method.owner.version() >= ClassFile.JAVA_6) {
            new FrameWriter(code, moved).addTo(attributes);
        }
        return attributes;
    }

    private Output movedLines(Input in) {
        Output table = new Output().u2(in.u2());
        while (in.position < in.data.length) {
            table.u2(moved[in.u2()]).u2(in.u2());
        }
        return table;
    }

    /** The message of a NullPointerException has its names from this table. */
    private Output movedVariables(Input in) {
        Output table = new Output().u2(in.u2());
        while (in.position < in.data.length) {
            int start = in.u2();
            table.u2(moved[start]).u2(moved[start + in.u2()] - moved[start]).bytes(in.bytes(6));
        }
        return table;
    }
}
