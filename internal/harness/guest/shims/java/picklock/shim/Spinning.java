package picklock.shim;

import static picklock.shim.Hook.Place.ENTRY;
import static picklock.shim.Rewriter.shim;

import java.lang.reflect.Modifier;
import java.util.concurrent.TimeUnit;
import picklock.shim.classfile.Code;
import picklock.shim.classfile.Member;
import picklock.shim.classfile.Op;
import picklock.shim.classfile.Reference;

/**
 * Lets other threads run and time pass while a thread repeats waits of zero length, as in a loop around
 * {@code queue.poll(0, unit)}. The first few take no time. Later ones get a timeout, which doubles while they last.
 */
public final class Spinning {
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
    static void apply(Member method) {
        if (!method.is(Modifier.PUBLIC) || !method.declaresException("java/lang/InterruptedException")) {
            return;
        }
        Code code = method.code();
        Reference stretch = shim("Spinning", "stretch", "(J)J");
        String unit = "Ljava/util/concurrent/TimeUnit;";
        int end = method.parameterSlots();
        if (method.descriptor().contains("J" + unit + ")")) {
            code.prepend(code.patch().load(end - 3, "J").op(Op.DUP2).call(stretch).op(Op.DUP2).store(end - 3, "J")
                    .load(end - 1).call(shim("Spinning", "unit", "(JJ" + unit + ")" + unit)).store(end - 1, unit));
        } else if (method.name().equals("awaitNanos")) {
            code.prepend(code.patch().load(1, "J").call(stretch).store(1, "J"));
        }
    }
}
