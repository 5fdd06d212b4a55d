package picklock.shim;

import static picklock.shim.Hook.Place.CALLS;
import static picklock.shim.Hook.Place.ENTRY;
import static picklock.shim.Scheduler.NEVER;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import jdk.internal.misc.Unsafe;

/** Threads and parking, on which all of java.util.concurrent is built. */
public final class Threads {
    private static final String THREAD = "java/lang/Thread";
    private static final String SUPPORT = "java/util/concurrent/locks/LockSupport";
    private static final long SHORTEST_SLEEP = 100_000; // nanoseconds; yielding in a loop must let time pass

    private Threads() {}

    @Hook(value = THREAD, receiver = true, at = ENTRY)
    public static void start(Thread thread) {
        if (thread.getState() != Thread.State.NEW || thread.getClass().getName().startsWith("jdk.internal.")) {
            return;
        }
        Scheduler.checkAlive();
        Scheduler.adopt(thread, Scheduler.running.purpose);
    }

    @Hook(value = THREAD, receiver = true, at = ENTRY)
    public static void exit(Thread thread) {
        Scheduler.retire();
    }

    @Hook(value = THREAD, receiver = true)
    public static void dispatchUncaughtException(Thread thread, Throwable error) {
        if (Scheduler.node.ended || error instanceof Scheduler.Killed) {
            return;
        }
        if (Stacks.isDefect(error)) {
            Stacks.abort(error);
        } else { // only the thread ends, as in production
            Stacks.raisedInBackground(error);
            thread.getUncaughtExceptionHandler().uncaughtException(thread, error);
        }
    }

    @Hook(value = THREAD, receiver = true)
    public static void interrupt(Thread thread) {
        Task task = Scheduler.taskOf(thread);
        if (task == null || task == Scheduler.running) {
            Scheduler.setInterrupted(thread);
        } else {
            task.interrupted = true;
        }
    }

    @Hook(value = THREAD, receiver = true, at = CALLS)
    public static boolean isAlive(Thread thread) {
        return Scheduler.taskOf(thread) != null;
    }

    /** As in production, threads of different machines have the same numbers. */
    @Hook(value = THREAD, receiver = true, at = CALLS)
    public static long getId(Thread thread) {
        if (!Scheduler.simulated()) {
            return 0;
        }
        List<Thread> numbered = Scheduler.node.numberedThreads;
        if (!numbered.contains(thread)) {
            numbered.add(thread);
        }
        return numbered.indexOf(thread) + 1;
    }

    @Hook(value = THREAD, receiver = true, at = CALLS)
    public static long threadId(Thread thread) {
        return getId(thread);
    }

    @Hook(value = THREAD, receiver = true, at = CALLS)
    public static void join(Thread thread) throws InterruptedException {
        join(thread, 0);
    }

    @Hook(value = THREAD, receiver = true, at = CALLS)
    public static void join(Thread thread, long millis, int nanos) throws InterruptedException {
        join(thread, millis + Integer.signum(nanos));
    }

    @Hook(value = THREAD, receiver = true, at = CALLS)
    public static void join(Thread thread, long millis) throws InterruptedException {
        if (!Scheduler.simulated()) {
            thread.join(millis);
        } else if (!Scheduler.block(() -> !isAlive(thread), Scheduler.timeout(millis), true)) {
            Scheduler.checkInterrupt();
        }
    }

    @Hook(value = THREAD, receiver = true, at = CALLS)
    public static boolean join(Thread thread, Duration span) throws InterruptedException {
        if (span.compareTo(Duration.ZERO) > 0) {
            join(thread, span.plusNanos(999_999).toMillis());
        }
        return !isAlive(thread);
    }

    @Hook(value = THREAD, at = CALLS)
    public static void sleep(long millis) throws InterruptedException {
        if (!Scheduler.simulated()) {
            Thread.sleep(millis);
            return;
        }
        Scheduler.block(() -> false, millis == 0 ? SHORTEST_SLEEP : Scheduler.timeout(millis), true);
        Scheduler.checkInterrupt();
    }

    @Hook(value = THREAD, at = CALLS)
    public static void sleep(long millis, int nanos) throws InterruptedException {
        sleep(millis + Integer.signum(nanos));
    }

    @Hook(value = THREAD, at = CALLS)
    public static void sleep(Duration span) throws InterruptedException {
        sleep(Math.max(span.plusNanos(999_999).toMillis(), 0));
    }

    @Hook(value = THREAD, name = "yield", at = CALLS)
    public static void giveWay() {
        if (Scheduler.simulated()) {
            Scheduler.block(() -> false, SHORTEST_SLEEP, false);
        }
    }

    @Hook(SUPPORT)
    public static void park() {
        parkNanos(NEVER);
    }

    @Hook(SUPPORT)
    public static void park(Object blocker) {
        parkNanos(NEVER);
    }

    @Hook(SUPPORT)
    public static void parkNanos(Object blocker, long nanos) {
        parkNanos(nanos);
    }

    @Hook(SUPPORT)
    public static void parkNanos(long nanos) {
        Task task = Scheduler.running;
        Scheduler.block(() -> task.permit, Spinning.stretch(nanos), true);
        task.permit = false;
    }

    @Hook(SUPPORT)
    public static void parkUntil(Object blocker, long deadline) {
        parkUntil(deadline);
    }

    @Hook(SUPPORT)
    public static void parkUntil(long deadline) {
        parkNanos(TimeUnit.MILLISECONDS.toNanos(deadline - Clocks.currentTimeMillis()));
    }

    @Hook(SUPPORT)
    public static void unpark(Thread thread) {
        Task task = thread == null ? null : Scheduler.taskOf(thread);
        if (task == null) {
            Unsafe.getUnsafe().unpark(thread);
        } else if (task.node == Scheduler.node) {
            task.permit = true;
        } else {
            // It dies with its first machine.
            throw Stacks.spoil("two machines use the thread " + thread.getName()
                    + ": keep it out of the JDK's global state, such as system properties and log handlers");
        }
    }
}
