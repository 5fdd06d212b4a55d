package picklock.shim;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ScheduledExecutorService;
import javax.management.MBeanServer;

/** One process on a client machine. Times are in microseconds. */
final class Node {
    final Random entropy;
    final String name;
    final String hostname;
    final long pid;
    final boolean traced;
    final ClassLoader loader = new NodeLoader();
    final List<Task> tasks = new ArrayList<>();
    final List<Connection> connections = new ArrayList<>();
    final Map<Long, Caller> callers = new HashMap<>();
    final List<Thread> numberedThreads = new ArrayList<>();
    final ByteArrayOutputStream outputLine = new ByteArrayOutputStream();
    ScheduledExecutorService delayer;
    MBeanServer beans;
    long monotonic;
    long wall;
    long ticked;
    boolean ended;

    /** Where the lock's own code blocked last. */
    String site = "";

    Node(long seed, String name, long pid, boolean traced, String hostname) {
        this.entropy = new Random(seed);
        this.name = name;
        this.hostname = hostname;
        this.pid = pid;
        this.traced = traced;
    }

    void send(String action) {
        if (this == Scheduler.node && !ended) {
            Host.send(action);
        }
    }
}
