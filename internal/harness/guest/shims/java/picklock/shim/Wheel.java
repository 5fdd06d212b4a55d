package picklock.shim;

import static picklock.shim.Hook.Place.ARGUMENT;
import static picklock.shim.Hook.Place.ENTRY;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import jdk.internal.misc.Unsafe;

/**
 * The deadlines of one of Netty's timer wheels. Its thread would wake up to a hundred times a second. Here it sleeps
 * until a deadline, and then catches up on the empty ticks, so every task runs at the same time as it would otherwise.
 */
public final class Wheel {
    private static final String TIMER = "io/netty/util/HashedWheelTimer";
    private static final Unsafe UNSAFE = Unsafe.getUnsafe();
    private static final Map<String, Long> OFFSETS = new HashMap<>();

    /** In nanoseconds of the machine's monotonic clock. */
    final Queue<Long> deadlines = new PriorityQueue<>();

    private Wheel() {}

    private static Wheel of(Object timer) {
        return Scheduler.node.wheels.computeIfAbsent(timer, t -> new Wheel());
    }

    private long earliest() {
        return deadlines.isEmpty() ? Scheduler.NEVER : deadlines.peek();
    }

    /** The task works for whoever scheduled it. */
    @Hook(value = TIMER, receiver = true, at = ARGUMENT)
    public static Object newTimeout(Object timer, Object task, long delay, TimeUnit unit)
            throws ClassNotFoundException {
        long now = Clocks.nanoTime();
        of(timer).deadlines.add(now + Math.max(0, Math.min(unit.toNanos(delay), Scheduler.NEVER - now)));
        Origin origin = Origin.current();
        Class<?> type = timer.getClass().getClassLoader().loadClass("io.netty.util.TimerTask");
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
            Origin previous = origin.enter();
            try {
                return method.invoke(task, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            } finally {
                previous.enter();
            }
        });
    }

    @Hook(value = TIMER + "$HashedWheelTimeout", receiver = true, at = ENTRY)
    public static void cancel(Object timeout) {
        Object timer = UNSAFE.getReference(timeout, offset(timeout.getClass(), "timer"));
        if (UNSAFE.getInt(timeout, offset(timeout.getClass(), "state")) == 0) { // neither cancelled nor expired
            of(timer).deadlines.remove(field(timer, "startTime") + field(timeout, "deadline"));
        }
    }

    @Hook(value = TIMER + "$Worker", receiver = true, at = ENTRY)
    public static void waitForNextTick(Object worker) {
        Object timer = UNSAFE.getReference(worker, offset(worker.getClass(), "this$0"));
        long start = field(timer, "startTime");
        long tick = field(timer, "tickDuration");
        Wheel wheel = of(timer);
        while (wheel.earliest() < start + tick * field(worker, "tick")) {
            wheel.deadlines.remove();
        }
        while (!Thread.currentThread().isInterrupted()) {
            long next = wheel.earliest();
            long remaining = next - Clocks.nanoTime() + tick - Math.floorMod(next - start, tick); // to its tick's end
            if (remaining <= 0) {
                return;
            }
            Scheduler.block(() -> wheel.earliest() < next, remaining, true);
        }
    }

    private static long field(Object of, String name) {
        return UNSAFE.getLong(of, offset(of.getClass(), name));
    }

    /** The names of the fields that are read here differ. A timer may be of a subclass. */
    private static long offset(Class<?> c, String name) {
        Long known = OFFSETS.get(name);
        if (known == null) {
            known = c.getName().replace('.', '/').startsWith(TIMER) ? UNSAFE.objectFieldOffset(c, name)
                    : offset(c.getSuperclass(), name);
            OFFSETS.put(name, known);
        }
        return known;
    }
}
