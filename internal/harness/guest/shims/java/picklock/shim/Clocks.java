package picklock.shim;

import static picklock.shim.Hook.Place.CALLS;

import java.time.Instant;

/** The machine's clocks. Date, Calendar and java.time read these. */
public final class Clocks {
    private Clocks() {}

    @Hook(value = "java/lang/System", at = CALLS)
    public static long nanoTime() {
        return Scheduler.simulated() ? Polling.read().monotonic * 1000 : System.nanoTime();
    }

    @Hook(value = "java/lang/System", at = CALLS)
    public static long currentTimeMillis() {
        return Scheduler.simulated() ? Polling.read().wall / 1000 : System.currentTimeMillis();
    }

    @Hook("java/time/Clock")
    public static Instant currentInstant() {
        return Instant.EPOCH.plusNanos(Polling.read().wall * 1000);
    }
}
