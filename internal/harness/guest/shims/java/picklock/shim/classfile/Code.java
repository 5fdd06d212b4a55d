package picklock.shim.classfile;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The body of a method. A patch in it may use two more stack slots than the code around it, and one at its start four
 * more than the parameters take.
 */
public final class Code {
    /** An entry of the exception table, in original offsets. The type is a constant's index, and 0 catches all. */
    record Handler(int start, int end, int target, int type) {}

    final Member method;
    final int maxStack;
    final int maxLocals;
    final int length;
    final List<Handler> handlers = new ArrayList<>();
    final Attributes attributes;

    /** Precedes the first instruction and follows the last. */
    final Instruction head;

    /** By their original offsets. */
    final Instruction[] originals;

    /** After {@link #surround}: the last instruction of the entry, and the first of the handler. */
    Instruction entered;
    Instruction cleanup;
    boolean changed;

    private final ConstantPool pool;
    private int size;
    private int[] lines;

    Code(Member method, Input in) {
        this.method = method;
        pool = method.owner.pool;
        maxStack = in.u2();
        maxLocals = in.u2();
        length = in.u4();
        Input body = new Input(in.bytes(length), 0);
        originals = new Instruction[length];
        head = new Instruction(pool, Op.NOP, 0);
        head.next = head;
        head.previous = head;
        while (body.position < length) {
            Instruction instruction = new Instruction(pool, body);
            originals[instruction.origin] = instruction;
            link(instruction, head);
        }
        for (int n = in.u2(); n > 0; n--) {
            handlers.add(new Handler(in.u2(), in.u2(), in.u2(), in.u2()));
        }
        attributes = new Attributes(pool, in);
    }

    /** A copy, so the caller may patch while it iterates. */
    public Instruction[] instructions() {
        Instruction[] all = new Instruction[size];
        Instruction instruction = head;
        for (int i = 0; i < size; i++) {
            instruction = instruction.next;
            all[i] = instruction;
        }
        return all;
    }

    /** The source line; 0 if there are none. Code that precedes the first line counts as part of it. */
    public int lineOf(Instruction instruction) {
        if (lines == null) {
            lines = readLines();
        }
        return lines[Math.max(instruction.origin, 0)];
    }

    private int[] readLines() {
        int[] byOffset = new int[length + 1];
        Input in = attributes.open("LineNumberTable");
        for (int n = in == null ? 0 : in.u2(); n > 0; n--) {
            byOffset[in.u2()] = in.u2();
        }
        for (int offset = 1; offset <= length; offset++) {
            if (byOffset[offset] == 0) {
                byOffset[offset] = byOffset[offset - 1];
            } else if (byOffset[0] == 0) {
                Arrays.fill(byOffset, 0, offset, byOffset[offset]);
            }
        }
        return byOffset;
    }

    public Patch patch() {
        return new Patch(method.owner);
    }

    private void link(Instruction added, Instruction before) {
        added.previous = before.previous;
        added.next = before;
        before.previous.next = added;
        before.previous = added;
        size++;
    }

    private void insert(Patch patch, Instruction before, int origin) {
        for (Instruction added : patch.instructions) {
            added.origin = origin;
            link(added, before);
        }
        changed = true;
    }

    /** Jumps to the instruction then go to the patch. */
    public void insertBefore(Instruction instruction, Patch patch) {
        insert(patch, instruction, instruction.origin);
    }

    public void insertAfter(Instruction instruction, Patch patch) {
        insert(patch, instruction.next, instruction.origin);
    }

    public void replace(Instruction instruction, Patch patch) {
        insertBefore(instruction, patch);
        instruction.previous.next = instruction.next;
        instruction.next.previous = instruction.previous;
        size--;
    }

    /** The patch runs once for each call, before all that was prepended earlier. */
    public void prepend(Patch patch) {
        insert(patch, head.next, Instruction.PROLOGUE);
    }

    /** Like prepend, but the body runs only if the condition pushes true. */
    public void prependIf(Patch condition, Patch body) {
        prepend(patch().op(Op.NOP)); // keeps the frame of this jump apart from one at the start of the method
        Instruction end = head.next;
        prepend(body);
        prepend(patch().op(Op.IFEQ));
        head.next.target = end;
        prepend(condition);
    }

    /** Prepends an entry, and calls a static method at every exit after that. It can be done once. */
    public void surround(Patch entry, Reference exit) {
        for (Instruction instruction : instructions()) {
            if (instruction.isReturn()) {
                insertBefore(instruction, patch().call(exit));
            }
        }
        prepend(entry);
        entered = entry.instructions.get(entry.instructions.size() - 1);
        insert(patch().call(exit).op(Op.ATHROW), head, length);
        cleanup = head.previous.previous;
    }

    /** The first instructions of the catch blocks of a class. */
    public List<Instruction> catchBlocks(String type) {
        List<Instruction> blocks = new ArrayList<>();
        for (Handler handler : handlers) {
            if (type.equals(pool.className(handler.type()))) {
                Instruction first = head.next;
                while (first != head && first.origin != handler.target()) {
                    first = first.next;
                }
                if (!blocks.contains(first)) {
                    blocks.add(first);
                }
            }
        }
        return blocks;
    }

    /** Keeps finally blocks from catching their own exceptions. */
    public void removeSelfHandlers() {
        for (int i = handlers.size() - 1; i >= 0; i--) {
            if (handlers.get(i).type() == 0 && handlers.get(i).start() == handlers.get(i).target()) {
                handlers.remove(i);
                changed = true;
            }
        }
    }
}
