package picklock.shim;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** A simulated thread. */
final class Task {
    final Thread thread;
    final Node node = Scheduler.node;
    final List<Object> monitors = new ArrayList<>();
    final Spinning spinning = new Spinning();
    final TimeSlice slice = new TimeSlice();
    final Polling polling = new Polling();

    /** The number of the call that it works for. */
    long purpose;

    /** Where that work comes from, if an {@link Origin} has said so. */
    String site;

    BooleanSupplier ready = () -> true;
    long wakeAt = Scheduler.NEVER;
    boolean interruptible;

    /** That of its latest wait, in nanoseconds. */
    long timeout;

    /** The interrupt flag while it is blocked. The real one would keep its thread from parking. */
    boolean interrupted;

    /** The innermost static initializer of a shared class that it runs; null if there is none. */
    Statics.Initialization initializing;

    /** The thread pool in which it waits for work; null if it is busy or has none. */
    Object idleIn;

    boolean permit;
    int kills;

    /** The monitor that it has given up in {@code wait}, and whether it has been notified since. */
    Object waitsOn;
    boolean notified;

    Task(Thread thread, long purpose) {
        this.thread = thread;
        this.purpose = purpose;
    }

    /** Returns the previous one. */
    Statics.Initialization enter(Statics.Initialization inner) {
        Statics.Initialization outer = initializing;
        initializing = inner;
        return outer;
    }

    boolean canRun() {
        return node.ended || wakeAt <= node.ticked || interruptible && interrupted || ready.getAsBoolean();
    }
}
