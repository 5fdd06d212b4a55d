package picklock.shim;

import java.lang.reflect.Modifier;
import picklock.shim.classfile.Code;
import picklock.shim.classfile.Instruction;

/**
 * Deschedules a thread that keeps synchronizing without ever blocking, since another thread or a reply may end its loop.
 * Each slice costs a millisecond more than the last, which keeps a long busy wait cheap to simulate. A thread that is
 * still busy after a lease keeps the processor, and the host reports a spin loop.
 */
public final class TimeSlice {
    /** Far more than a library needs between two waits, so ordinary code takes no simulated time. */
    private static final int OPERATIONS = 250_000;

    /** These add up to 20 seconds. */
    private static final int MAX_SLICES = 200;

    private int operations;
    private int slices;

    TimeSlice() {}

    /** Counts volatile fields and java.util.concurrent. Monitors count everywhere, also in the client libraries. */
    static void apply(Code code) {
        for (Instruction use : code.instructions()) {
            if (use.isFieldAccess() && Modifier.isVolatile(PointRewriter.modifiers(use.reference()))
                    || use.isCall() && use.reference().owner().startsWith("java/util/concurrent/")
                    && PointRewriter.synchronizes(use.reference())) {
                code.insertBefore(use, code.patch().call(Rewriter.shim("TimeSlice", "count", "()V")));
            }
        }
    }

    /** Is told whenever its thread blocks. */
    void reset() {
        operations = 0;
        slices = 0;
    }

    /** Precedes an operation by which a thread can learn of another's progress. */
    public static void count() {
        if (Scheduler.simulated() && ++Scheduler.running.slice.operations > OPERATIONS) {
            Scheduler.running.slice.expire(Scheduler.node);
        }
    }

    private void expire(Node node) {
        operations = 0;
        int next = slices + 1;
        boolean hasTime = next <= MAX_SLICES && slices * next / 2 <= node.leaseMillis;
        if (hasTime && node.tasks.size() > 1 && !Preemption.holdsRealLock()) {
            Scheduler.block(() -> false, next * 1_000_000L, false);
            slices = next;
        }
    }
}
