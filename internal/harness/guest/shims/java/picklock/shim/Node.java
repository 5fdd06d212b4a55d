package picklock.shim;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.LongStream;
import javax.management.MBeanServer;

/** One process on a client machine. Times are in microseconds. */
final class Node {
    private static long booted;

    final long serial = ++booted;
    final Random entropy;
    final String name;
    final String hostname;
    final String ip;
    final String mac;
    final String timeServer;
    final long pid;
    final boolean traced;
    final ClassLoader loader = new NodeLoader((int) serial);
    final List<Task> tasks = new ArrayList<>();
    final List<Connection> connections = new ArrayList<>();
    final Map<String, Caller> callers = new HashMap<>();
    final Statics statics;
    final Map<Object, Wheel> wheels = new LinkedHashMap<>();
    final List<Handoffs.Queued> queued = new ArrayList<>();
    final List<Thread> numberedThreads = new ArrayList<>();
    final ByteArrayOutputStream outputLine = new ByteArrayOutputStream();
    long printed; // bytes, in this step
    ScheduledExecutorService delayer;
    MBeanServer beans;
    Routines routines; // null before its first call
    long monotonic;
    long wall;
    long ticked;
    int leaseMillis;
    boolean ended;
    boolean hasPolled;
    boolean preemptible;
    boolean concurrent;
    boolean locatesTimers;
    boolean observes;

    /** Whether it runs a job or a leader loop, how often that has entered its work, and the results that have come. */
    boolean isApplication;
    long works;
    final Map<Long, String> worked = new HashMap<>();

    /** Likewise for the store. */
    long accesses;
    final Map<Long, String> accessed = new HashMap<>();

    /** Where the lock's own code blocked last. */
    String site = "";

    /** Takes the fields of the event "boot". */
    Node(String[] fields) {
        entropy = new Random(Long.parseLong(fields[0]));
        statics = new Statics(Long.parseLong(fields[0]));
        name = fields[1];
        pid = Long.parseLong(fields[2]);
        traced = fields[3].equals("1");
        hostname = fields[4];
        ip = fields[5];
        mac = fields[6];
        timeServer = fields[7];
    }

    /** Its latest timer that is due by a limit, if onlyNew apart from its routines; zero if there is none. */
    long latestTimer(long limit, boolean onlyNew) {
        LongStream inWheels = wheels.values().stream().flatMap(w -> w.deadlines.stream()).mapToLong(at -> at / 1000);
        LongStream ofTasks = tasks.stream().filter(t -> !onlyNew || routines == null || !routines.include(t))
                .mapToLong(t -> t.wakeAt);
        return LongStream.concat(ofTasks, inWheels).filter(at -> at <= limit).max().orElse(0);
    }

    void send(String action) {
        if (this == Scheduler.node && !ended) {
            Host.send(action);
        }
    }
}
