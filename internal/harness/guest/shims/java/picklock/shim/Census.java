package picklock.shim;

import static picklock.shim.Hook.Place.ENTRY;

import java.util.Arrays;
import java.util.List;
import java.util.TimerTask;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import jdk.internal.misc.Unsafe;

/** Counts what a machine keeps running. It reads queues without their locks, which a blocked thread may hold. */
public final class Census {
    private static final Unsafe UNSAFE = Unsafe.getUnsafe();
    private static final String NETTY_THREAD = "io.netty.util.concurrent.FastThreadLocalThread";
    private static final int SCHEDULED = 1; // the state of a TimerTask

    private Census() {}

    @Hook(value = "java/util/concurrent/ThreadPoolExecutor", receiver = true, at = ENTRY)
    public static void getTask(Object pool) {
        Scheduler.running.idleIn = pool;
    }

    static void send(Node node) {
        Object[] owners = node.tasks.stream().map(Census::owner).distinct().toArray();
        long inWheels = node.wheels.values().stream().mapToLong(wheel -> wheel.deadlines.size()).sum();
        Host.send("alive " + owners.length + " threads");
        Host.send("alive " + (inWheels + Arrays.stream(owners).mapToLong(Census::timers).sum()) + " timers");
    }

    /** A fixed pool starts a thread for each task until it is full. So its idle threads count as one, as do Netty's. */
    private static Object owner(Task task) {
        if (task.idleIn != null) {
            return task.idleIn;
        }
        return task.thread.getClass().getName().equals(NETTY_THREAD) ? NETTY_THREAD : task;
    }

    /** The pending tasks of the scheduled executor or the timer whose thread this is. */
    static List<Object> scheduledOn(Task task) {
        return scheduled(owner(task));
    }

    private static long timers(Object owner) {
        return scheduled(owner).size();
    }

    private static List<Object> scheduled(Object owner) {
        Object[] queued = {};
        if (owner instanceof ScheduledThreadPoolExecutor pool) {
            queued = (Object[]) queueOf(pool.getQueue());
        } else if (owner instanceof Task task && task.thread.getClass().getName().equals("java.util.TimerThread")) {
            queued = (Object[]) queueOf(queueOf(task.thread));
        }
        return Arrays.stream(queued).filter(Census::isPending).toList();
    }

    private static Object queueOf(Object holder) {
        return UNSAFE.getReference(holder, UNSAFE.objectFieldOffset(holder.getClass(), "queue"));
    }

    private static boolean isPending(Object timer) {
        if (timer instanceof TimerTask) {
            return UNSAFE.getInt(timer, UNSAFE.objectFieldOffset(TimerTask.class, "state")) == SCHEDULED;
        }
        return timer instanceof Future<?> future && !future.isDone();
    }
}
