package picklock.shim;

import java.util.regex.Pattern;

/** Stalls threads at the points that the {@link PointRewriter} has put into the lock's own code. */
public final class Preemption {
    private static final StackWalker WALKER = StackWalker.getInstance();

    /** These call back while they hold a real monitor, for which a second thread would wait for ever. */
    private static final Pattern SYNCHRONIZED = Pattern.compile("java\\.(io\\.|lang\\.(ClassLoader|StringBuffer)"
            + "|util\\.(concurrent\\.(ConcurrentHashMap|CopyOnWrite)"
            + "|Collections\\$Synchronized|Hashtable|Vector|logging))");

    private Preemption() {}

    public static void point(String file, int line) {
        if (!Scheduler.simulated() || !Scheduler.node.preemptible || Scheduler.node.ended
                || Scheduler.running.initializing != null || holdsRealLock()) {
            return;
        }
        Host.send("point " + line + " " + Host.encode(file));
        Scheduler.block(() -> false, Long.parseLong(Host.exchange()[0]) * 1000, false);
    }

    static boolean holdsRealLock() {
        return WALKER.walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("<clinit>")
                || SYNCHRONIZED.matcher(frame.getClassName()).lookingAt()));
    }
}
