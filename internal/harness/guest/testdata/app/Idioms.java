package app;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.HexFormat;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.management.ObjectName;
import javax.management.timer.Timer;

/** The Java cases of TestIdioms, by the lock's key. It is in a package, and uses the source beside it. */
public class Idioms implements picklock.Lock {
    private static final ScheduledExecutorService EXECUTOR = Executors.newScheduledThreadPool(1);
    private final picklock.Machine machine;

    public Idioms(picklock.Machine machine) {
        this.machine = machine;
    }

    @Override
    public boolean lock(long wait, Runnable lost) throws Exception {
        switch (machine.key()) {
            case "beans" -> ManagementFactory.getPlatformMBeanServer()
                    .registerMBean(new Timer(), new ObjectName("app:type=Pool"));
            case "sockets" -> System.out.println(TunedSocket.ping(machine.servers()));
            case "addresses" -> printAddresses();
            case "reported" -> throw new ConcurrentModificationException("the lease has expired");
            case "misused" -> {
                List<Integer> list = new ArrayList<>(List.of(1));
                list.forEach(list::add);
            }
            case "memory" -> throw new OutOfMemoryError("Metaspace");
            default -> System.out.println(countLoadedCopies());
        }
        return true;
    }

    private static void printAddresses() throws IOException {
        InetAddress own = InetAddress.getLocalHost();
        NetworkInterface card = NetworkInterface.getByInetAddress(own);
        System.out.println(own + " " + HexFormat.of().formatHex(card.getHardwareAddress()));
        for (NetworkInterface each : Collections.list(NetworkInterface.getNetworkInterfaces())) {
            System.out.println(each.getName() + " " + each.isLoopback() + " " + each.getInetAddresses().nextElement());
        }
    }

    /** Counts the machines whose classes are still loaded. Only the system properties outlive a run. */
    private static long countLoadedCopies() {
        EXECUTOR.scheduleAtFixedRate(() -> { }, 1, 1, TimeUnit.SECONDS);
        Properties kept = System.getProperties();
        kept.put("copy" + kept.size(), new WeakReference<>(Idioms.class));
        System.gc();
        return kept.values().stream().filter(v -> v instanceof WeakReference<?> copy && copy.get() != null).count();
    }

    @Override
    public void unlock() {}
}
