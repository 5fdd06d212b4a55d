package picklock.shim;

import static picklock.shim.Hook.Place.CALLS;

import java.util.List;

/** Stands in for synchronized, wait and notify. A task that waited for a real monitor would keep its turn for ever. */
public final class Monitors {
    private static final String OBJECT = "java/lang/Object";

    private Monitors() {}

    private static int find(Task task, Object monitor) {
        int i = task.monitors.size() - 1;
        while (i >= 0 && task.monitors.get(i) != monitor) {
            i--;
        }
        return i;
    }

    private static boolean isFree(Object monitor, Task asking) {
        for (Task task : asking.node.tasks) {
            if (task != asking && task.waitsOn != monitor && find(task, monitor) >= 0) {
                return false;
            }
        }
        return true;
    }

    private static void awaitFree(Object monitor, Task task) {
        if (!isFree(monitor, task)) {
            Scheduler.block(() -> isFree(monitor, task), Scheduler.NEVER, false);
        }
    }

    public static void enter(Object monitor) {
        if (Scheduler.simulated()) {
            TimeSlice.count();
            awaitFree(monitor, Scheduler.running);
            Scheduler.running.monitors.add(monitor);
        }
    }

    /** Compilers nest monitors, so this leaves the latest. */
    public static void leave() {
        if (Scheduler.simulated()) {
            List<Object> monitors = Scheduler.running.monitors;
            monitors.remove(monitors.size() - 1);
        }
    }

    @Hook(value = "java/lang/Thread", at = CALLS)
    public static boolean holdsLock(Object monitor) {
        return Scheduler.simulated() && find(Scheduler.running, monitor) >= 0 || Thread.holdsLock(monitor);
    }

    private static Task owner(Object monitor) {
        if (!Scheduler.simulated() || !holdsLock(monitor)) {
            throw new IllegalMonitorStateException("current thread is not owner");
        }
        return Scheduler.running;
    }

    @Hook(value = OBJECT, name = "wait", receiver = true, at = CALLS)
    public static void await(Object monitor) throws InterruptedException {
        await(monitor, 0);
    }

    @Hook(value = OBJECT, name = "wait", receiver = true, at = CALLS)
    public static void await(Object monitor, long millis, int nanos) throws InterruptedException {
        await(monitor, millis + Integer.signum(nanos));
    }

    @Hook(value = OBJECT, name = "wait", receiver = true, at = CALLS)
    public static void await(Object monitor, long millis) throws InterruptedException {
        Task task = owner(monitor);
        long timeout = Scheduler.timeout(millis);
        task.waitsOn = monitor;
        task.notified = false;
        boolean notified = Scheduler.block(() -> task.notified, timeout, true);
        task.notified = true; // a later notify goes to another waiter
        awaitFree(monitor, task);
        task.waitsOn = null;
        if (!notified) {
            Scheduler.checkInterrupt();
        }
    }

    @Hook(value = OBJECT, name = "notify", receiver = true, at = CALLS)
    public static void signal(Object monitor) {
        for (Task task : owner(monitor).node.tasks) {
            if (task.waitsOn == monitor && !task.notified) {
                task.notified = true;
                return;
            }
        }
    }

    @Hook(value = OBJECT, name = "notifyAll", receiver = true, at = CALLS)
    public static void signalAll(Object monitor) {
        for (Task task : owner(monitor).node.tasks) {
            task.notified |= task.waitsOn == monitor;
        }
    }
}
