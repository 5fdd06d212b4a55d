package picklock.shim;

import static picklock.shim.Hook.Place.CALLS;
import static picklock.shim.Hook.Place.ENTRY;

import java.util.Iterator;
import java.util.concurrent.RunnableScheduledFuture;
import jdk.internal.misc.Unsafe;

/** Carries the {@link Origin} of work that one thread queues for another: pooled tasks and ZooKeeper's requests. */
public final class Handoffs {
    private static final String ZOOKEEPER = "org/apache/zookeeper/ClientCnxn";
    private static final String SCHEDULED = "java/util/concurrent/ScheduledThreadPoolExecutor";
    private static final Unsafe UNSAFE = Unsafe.getUnsafe();

    record Queued(Object work, Origin origin) {}

    private Handoffs() {}

    private static void put(Object work) {
        Scheduler.node.queued.add(new Queued(work, Origin.current()));
    }

    private static Origin take(Object work) {
        for (Iterator<Queued> all = Scheduler.node.queued.iterator(); all.hasNext();) {
            Queued next = all.next();
            if (next.work() == work) {
                all.remove();
                return next.origin();
            }
        }
        return null;
    }

    /** The task is not wrapped, because pools compare, cast and remove their tasks. */
    @Hook(value = "java/util/concurrent/ThreadPoolExecutor", receiver = true, at = ENTRY)
    public static void execute(Object pool, Runnable task) {
        put(task);
    }

    /** Among concurrent calls, a scheduled task must not count for the call that happened to start the pool's thread. */
    @Hook(value = SCHEDULED, receiver = true, at = ENTRY)
    public static void delayedExecute(Object pool, RunnableScheduledFuture<?> task) {
        if (Scheduler.node.concurrent) {
            put(task);
        }
    }

    @Hook(value = SCHEDULED, receiver = true, at = ENTRY)
    public static void reExecutePeriodic(Object pool, RunnableScheduledFuture<?> task) {
        delayedExecute(pool, task);
    }

    @Hook(value = "java/lang/Runnable", receiver = true, at = CALLS)
    public static void run(Runnable task) {
        Origin origin = null;
        if (Scheduler.simulated()) {
            Scheduler.running.idleIn = null;
            origin = take(task);
        }
        if (origin == null) {
            task.run();
        } else {
            origin.run(task);
        }
    }

    @Hook(value = ZOOKEEPER, receiver = true, at = ENTRY)
    public static void queuePacket(Object connection, Object header, Object replyHeader, Object request, Object response,
            Object callback, String clientPath, String serverPath, Object context, Object watch, Object unwatch) {
        var queued = Scheduler.node.queued;
        if (!queued.isEmpty() && queued.get(queued.size() - 1).work() == header) {
            return; // a newer client passes through both overloads
        }
        if (callback != null) {
            put(replyHeader);
        }
        put(header);
    }

    /** The only overload in ZooKeeper 3.4. */
    @Hook(value = ZOOKEEPER, receiver = true, at = ENTRY)
    public static void queuePacket(Object connection, Object header, Object replyHeader, Object request, Object response,
            Object callback, String clientPath, String serverPath, Object context, Object watch) {
        queuePacket(connection, header, replyHeader, request, response, callback, clientPath, serverPath, context, watch,
                null);
    }

    /** The send thread serializes a packet just before it writes it. */
    @Hook(value = ZOOKEEPER + "$Packet", name = "createBB", receiver = true, at = ENTRY)
    public static void serialize(Object packet) {
        resume(packet, "requestHeader");
    }

    /** A callback continues the work that made its request. A watcher can serve any call, and so works for none. */
    @Hook(value = ZOOKEEPER + "$EventThread", receiver = true, at = ENTRY)
    public static void processEvent(Object thread, Object event) {
        if (event.getClass().getName().endsWith("$Packet")) {
            resume(event, "requestHeader"); // a request that failed unsent would stay queued, and slow every search
            resume(event, "replyHeader");
        } else {
            Origin.NONE.enter();
        }
    }

    private static void resume(Object packet, String header) {
        Origin origin = take(UNSAFE.getReference(packet, UNSAFE.objectFieldOffset(packet.getClass(), header)));
        (origin == null ? Origin.NONE : origin).enter();
    }
}
