package picklock.shim;

/** Lets time pass for a thread that polls the clock, by the rule of sim/polling.go. Times are in microseconds. */
final class Polling {
    /** More than a {@link TimeSlice} has, so that a loop which also synchronizes is descheduled by that. */
    private static final int FREE_READINGS = 1_000_000;

    private static final int READINGS = 1000;
    private static final int GROWTH = 100;

    private int readings;
    private long waited;

    /** Is told whenever its thread blocks. */
    void reset() {
        readings = 0;
        waited = 0;
    }

    /** Counts a reading, and returns the machine whose clock is read. */
    static Node read() {
        Node node = Scheduler.node;
        if (Scheduler.simulated() && ++Scheduler.running.polling.readings >= (node.hasPolled ? READINGS : FREE_READINGS)) {
            Scheduler.running.polling.sleep(node);
        }
        return node;
    }

    private void sleep(Node node) {
        readings = 0;
        if (Preemption.holdsRealLock()) {
            return;
        }
        if (waited > Math.max(node.leaseMillis, 1000) * 1000L) {
            throw Stacks.stop("abort 0 spin-loop", "a loop has polled the clock for longer than the lease");
        }
        long span = Math.max(1000, waited / GROWTH);
        long total = waited + span;
        node.hasPolled = true;
        Scheduler.block(() -> false, span * 1000, false);
        waited = total;
    }
}
