package picklock.shim;

import static picklock.shim.Hook.Place.ENTRY;
import static picklock.shim.Rewriter.list;
import static picklock.shim.Rewriter.shim;

import java.util.concurrent.TimeUnit;
import jdk.internal.org.objectweb.asm.Opcodes;
import jdk.internal.org.objectweb.asm.Type;
import jdk.internal.org.objectweb.asm.tree.InsnNode;
import jdk.internal.org.objectweb.asm.tree.MethodNode;
import jdk.internal.org.objectweb.asm.tree.VarInsnNode;

/**
 * Lets other threads run and time pass while a thread repeats waits of zero length, as in a loop around
 * {@code queue.poll(0, unit)}. The first few take no time. Later ones get a timeout, which doubles while they last.
 */
public final class Spinning implements Opcodes {
    private static final int FREE_WAITS = 10;
    private static final long SHORTEST = 100_000; // nanoseconds
    private static final long LONGEST = 10_000_000;

    private int waits;
    private long timeout = SHORTEST;
    private boolean stretched;

    Spinning() {}

    /** Is told whenever its thread blocks. */
    void blocks() {
        waits = stretched ? waits : 0;
        timeout = stretched ? Math.min(2 * timeout, LONGEST) : SHORTEST;
        stretched = false;
    }

    /** Returns the timeout itself, or another in nanoseconds. */
    public static long stretch(long timeout) {
        if (timeout > 0 || !Scheduler.simulated()) {
            return timeout;
        }
        Spinning own = Scheduler.running.spinning;
        own.stretched = ++own.waits > FREE_WAITS;
        return own.stretched ? own.timeout : timeout;
    }

    public static TimeUnit unit(long given, long stretched, TimeUnit unit) {
        return given == stretched ? unit : TimeUnit.NANOSECONDS;
    }

    @Hook(value = "java/util/concurrent/TimeUnit", receiver = true, at = ENTRY)
    public static void sleep(TimeUnit unit, long timeout) {
        if (timeout <= 0) {
            Scheduler.block(() -> false, stretch(timeout), true);
        }
    }

    /** Stretches the timeout of a method of java.util.concurrent, if it is one that waits. */
    static void apply(MethodNode method) {
        if ((method.access & ACC_PUBLIC) == 0 || !method.exceptions.contains("java/lang/InterruptedException")) {
            return;
        }
        int end = (Type.getArgumentsAndReturnSizes(method.desc) >> 2) - ((method.access & ACC_STATIC) != 0 ? 1 : 0);
        if (method.desc.contains("JLjava/util/concurrent/TimeUnit;)")) {
            method.instructions.insert(list(new VarInsnNode(LLOAD, end - 3), new InsnNode(DUP2),
                    shim("Spinning", "stretch", "(J)J"), new InsnNode(DUP2), new VarInsnNode(LSTORE, end - 3),
                    new VarInsnNode(ALOAD, end - 1),
                    shim("Spinning", "unit", "(JJLjava/util/concurrent/TimeUnit;)Ljava/util/concurrent/TimeUnit;"),
                    new VarInsnNode(ASTORE, end - 1)));
        } else if (method.name.equals("awaitNanos")) {
            method.instructions.insert(list(new VarInsnNode(LLOAD, 1), shim("Spinning", "stretch", "(J)J"),
                    new VarInsnNode(LSTORE, 1)));
        }
    }
}
