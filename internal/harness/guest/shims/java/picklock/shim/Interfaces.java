package picklock.shim;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.util.Collections;
import java.util.Enumeration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import jdk.internal.misc.Unsafe;

/** The network interfaces of a machine: eth0 and lo. */
public final class Interfaces {
    private static final String INTERFACE = "java/net/NetworkInterface";
    private static final Unsafe UNSAFE = Unsafe.getUnsafe();

    private Interfaces() {}

    /** Only native code constructs these classes. */
    private static <T> T make(Class<T> c, Map<String, Object> fields) throws IOException {
        try {
            T made = c.cast(UNSAFE.allocateInstance(c));
            fields.forEach((name, value) -> UNSAFE.putReference(made, UNSAFE.objectFieldOffset(c, name), value));
            return made;
        } catch (InstantiationException e) {
            throw new IOException(e);
        }
    }

    private static NetworkInterface make(int index, String name, InetAddress address) throws IOException {
        InterfaceAddress binding = make(InterfaceAddress.class, Map.of("address", address));
        UNSAFE.putShort(binding, UNSAFE.objectFieldOffset(InterfaceAddress.class, "maskLength"), (short) 8);
        NetworkInterface made = make(NetworkInterface.class, Map.of("name", name, "displayName", name,
                "addrs", new InetAddress[] {address}, "bindings", new InterfaceAddress[] {binding},
                "childs", new NetworkInterface[0]));
        UNSAFE.putInt(made, UNSAFE.objectFieldOffset(NetworkInterface.class, "index"), index);
        return made;
    }

    private static List<NetworkInterface> all() throws IOException {
        NetworkInterface lo = make(1, "lo", InetAddress.getByAddress("localhost", new byte[] {127, 0, 0, 1}));
        return Stacks.initializesForAll() ? List.of(lo) : List.of(make(2, "eth0", Network.getLocalHost()), lo);
    }

    @Hook(INTERFACE)
    public static Enumeration<NetworkInterface> getNetworkInterfaces() throws IOException {
        return Collections.enumeration(all());
    }

    @Hook(INTERFACE)
    public static Stream<NetworkInterface> networkInterfaces() throws IOException {
        return all().stream();
    }

    @Hook(INTERFACE)
    public static NetworkInterface getByName(String name) throws IOException {
        return networkInterfaces().filter(i -> name.equals(i.getName())).findFirst().orElse(null);
    }

    @Hook(INTERFACE)
    public static NetworkInterface getByIndex(int index) throws IOException {
        return networkInterfaces().filter(i -> index == i.getIndex()).findFirst().orElse(null);
    }

    @Hook(INTERFACE)
    public static NetworkInterface getByInetAddress(InetAddress address) throws IOException {
        if (address.isLoopbackAddress()) {
            return getByName("lo");
        }
        return address.equals(Network.getLocalHost()) ? getByName("eth0") : null;
    }

    @Hook(value = INTERFACE, receiver = true)
    public static byte[] getHardwareAddress(NetworkInterface of) {
        return isLoopback(of) ? null : HexFormat.ofDelimiter(":").parseHex(Scheduler.node.mac);
    }

    @Hook(value = INTERFACE, receiver = true)
    public static boolean isLoopback(NetworkInterface of) {
        return of.getName().equals("lo");
    }

    @Hook(value = INTERFACE, receiver = true)
    public static boolean isUp(NetworkInterface of) {
        return true;
    }

    @Hook(value = INTERFACE, receiver = true)
    public static boolean isPointToPoint(NetworkInterface of) {
        return false;
    }

    @Hook(value = INTERFACE, receiver = true)
    public static boolean supportsMulticast(NetworkInterface of) {
        return !isLoopback(of);
    }

    @Hook(value = INTERFACE, receiver = true)
    public static int getMTU(NetworkInterface of) {
        return isLoopback(of) ? 65536 : 1500;
    }
}
