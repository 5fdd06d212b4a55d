package picklock.shim;

import static java.util.Map.entry;
import static picklock.shim.Hook.Place.CALLS;

import java.util.Map;

/** Closes the ways out of the simulation. */
public final class Escapes {
    /** Methods, with all their overloads, and what a call to them asks for. */
    static final Map<String, String> FORBIDDEN = Map.ofEntries(
            entry("sun/nio/ch/Net.socket", "a UDP, asynchronous or native socket"),
            entry("sun/nio/ch/Net.serverSocket", "a listening socket"),
            entry("sun/nio/ch/UnixDomainSockets.socket", "a Unix socket"),
            entry("sun/nio/ch/SelectorImpl.<init>", "a native selector"),
            entry("sun/nio/ch/AsynchronousChannelGroupImpl.<init>", "an asynchronous channel"),
            entry("java/net/InetAddress.isReachable", "ICMP"),
            entry("javax/net/ssl/SSLSocketFactory.getDefault", "TLS"),
            entry("javax/net/ssl/SSLSocket.<init>", "TLS"),
            entry("javax/net/ssl/SSLEngine.<init>", "TLS"),
            entry("java/lang/ProcessBuilder.start", "a subprocess"),
            entry("java/lang/ThreadBuilders.newVirtualThread", "a virtual thread"),
            entry("java/util/concurrent/ForkJoinPool.scheduleDelayedTask", "a ForkJoinPool"),
            entry("java/util/concurrent/ForkJoinPool.signalWork", "a ForkJoinPool"));

    private static final String WITHOUT_TLS = ": in this test, give the client m.url() and turn its SSL option off";

    private Escapes() {}

    public static void forbid(String what) {
        if (what.equals("TLS") && (Stacks.initializesForAll() || Scheduler.simulated()
                && Scheduler.running.initializing != null)) {
            return; // it only asks which protocols there are, as the client of ZooKeeper 3.9 does
        }
        String message = what + " is not simulated" + (what.equals("TLS") ? WITHOUT_TLS : "");
        if (Scheduler.simulated()) {
            throw Stacks.refuse(message);
        }
        throw new UnsupportedOperationException(message);
    }

    @Hook(value = "java/lang/System", at = CALLS)
    public static void load(String name) {
        forbid("the native library " + name);
    }

    @Hook(value = "java/lang/System", at = CALLS)
    public static void loadLibrary(String name) {
        load(name);
    }
}
