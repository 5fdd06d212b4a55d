package picklock.shim;

import java.security.AccessController;
import java.security.PrivilegedAction;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import jdk.internal.misc.Unsafe;

/**
 * Runs one task at a time, each on its real thread. A task that blocks picks the next one that can proceed. If there is
 * none, it ends the step and reads the next event.
 */
public final class Scheduler {
    static final long NEVER = Long.MAX_VALUE;
    static final long MAX_TIMEOUT = 1_000_000L * 1_000_000_000; // nanoseconds; anything longer is for ever
    private static final int MAX_KILLS = 1000;
    private static final Unsafe UNSAFE = Unsafe.getUnsafe();
    private static final long INTERRUPTED = UNSAFE.objectFieldOffset(Thread.class, "interrupted");
    private static final long THREAD_ID = UNSAFE.objectFieldOffset(Thread.class, "tid");
    private static final Map<Long, Task> TASKS = new ConcurrentHashMap<>();

    static volatile Task running;
    static Node node;

    /** Unwinds the tasks of a machine that has ended. */
    static final class Killed extends Error {
        private static final long serialVersionUID = 1;

        Killed() {
            super(null, null, false, false);
        }
    }

    private Scheduler() {}

    /** Whether the caller is a task, and not a thread of the JVM or the shim between two steps. */
    public static boolean simulated() {
        Task task = running;
        return task != null && task.thread == Thread.currentThread();
    }

    /** The task of a thread; null if it has ended or never was one. */
    static Task taskOf(Thread thread) {
        return TASKS.get(UNSAFE.getLong(thread, THREAD_ID));
    }

    static Task adopt(Thread thread, long purpose) {
        Task task = new Task(thread, purpose);
        node.tasks.add(task);
        TASKS.put(UNSAFE.getLong(thread, THREAD_ID), task);
        return task;
    }

    /** The caller may be a thread of another machine, whose access control context would keep its classes loaded. */
    @SuppressWarnings("removal")
    static Task spawn(String name, Runnable work) {
        PrivilegedAction<Thread> create = () -> new Thread(null, work, name, 0, false);
        Thread thread = AccessController.doPrivileged(create);
        thread.setContextClassLoader(node.loader);
        Task task = adopt(thread, 0);
        thread.start();
        return task;
    }

    /** Inserted into every {@code run} method: a new thread waits for its turn. */
    public static void begin() {
        Task task = simulated() ? running : taskOf(Thread.currentThread());
        if (task != null) {
            awaitTurn(task);
        }
    }

    static void retire() {
        node.tasks.remove(running);
        TASKS.remove(UNSAFE.getLong(running.thread, THREAD_ID));
        handOver();
    }

    static void handOver() {
        running = null;
        while (true) {
            long earliest = NEVER;
            for (Task task : node.tasks) {
                if (task.canRun()) {
                    running = task;
                    if (task.thread != Thread.currentThread()) {
                        UNSAFE.unpark(task.thread);
                    }
                    return;
                }
                earliest = Math.min(earliest, task.wakeAt);
            }
            Host.send("idle " + (earliest == NEVER ? -1 : earliest));
            Main.nextEvent();
        }
    }

    private static void awaitTurn(Task task) {
        while (running != task) {
            UNSAFE.park(false, 0);
        }
        if (task.interrupted) {
            task.interrupted = false;
            setInterrupted(task.thread);
        }
        checkAlive();
    }

    static void setInterrupted(Thread thread) {
        UNSAFE.putBooleanVolatile(thread, INTERRUPTED, true);
    }

    /** Waits until {@code ready}, the timeout or an interrupt, and returns {@code ready}. */
    static boolean block(BooleanSupplier ready, long nanos, boolean interruptible) {
        checkAlive();
        if (nanos > 0 && !ready.getAsBoolean()) {
            running.timeout = nanos;
            suspend(ready, nanos > MAX_TIMEOUT ? NEVER : node.monotonic + (nanos + 999) / 1000, interruptible);
        }
        return ready.getAsBoolean();
    }

    private static void suspend(BooleanSupplier ready, long until, boolean interruptible) {
        Task task = running;
        task.spinning.blocks();
        task.slice.reset();
        task.polling.reset();
        task.ready = ready;
        task.interruptible = interruptible;
        task.interrupted = Thread.interrupted();
        task.wakeAt = until;
        if (node.traced) {
            node.site = Stacks.site();
        }
        if (node.locatesTimers && until != NEVER) {
            node.send("from 0  " + Host.encode(Stacks.site()));
        }
        handOver();
        awaitTurn(task);
    }

    /** Converts a timeout in milliseconds, where zero means none. */
    static long timeout(long millis) {
        if (millis < 0) {
            throw new IllegalArgumentException("timeout value is negative");
        }
        return millis == 0 || millis > MAX_TIMEOUT / 1_000_000 ? NEVER : millis * 1_000_000;
    }

    static void checkInterrupt() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    /** Inserted into every {@code catch} of an Error. */
    public static void caught(Throwable error) {
        checkAlive();
        Stacks.checkCaught(error);
    }

    /**
     * Unwinds the running task if its machine has ended; a task that survives is abandoned. A class of the JDK that
     * failed to initialize would stay broken, so that finishes first.
     */
    public static void checkAlive() {
        if (!simulated() || !node.ended || Stacks.initializesForAll()) {
            return;
        }
        Task task = running;
        if (++task.kills > MAX_KILLS) {
            Thread.interrupted();
            retire();
            awaitTurn(task);
        }
        throw new Killed();
    }
}
