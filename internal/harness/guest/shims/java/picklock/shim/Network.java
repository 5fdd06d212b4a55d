package picklock.shim;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Name resolution, and the factories of channels. */
public final class Network {
    private static final String ADDRESS = "java/net/InetAddress";
    private static final Map<String, String> NAMES = new HashMap<>();

    private Network() {}

    /** The machine behind a name, or behind an address that was made up for it. */
    static String nameOf(String host) {
        return NAMES.getOrDefault(host, host);
    }

    @Hook(ADDRESS)
    public static InetAddress[] getAllByName(String host) throws UnknownHostException {
        String name = host == null ? "localhost" : nameOf(host);
        Node node = Scheduler.node;
        if (List.of(node.name, node.hostname, node.ip).contains(name)) {
            return new InetAddress[] {getLocalHost()};
        }
        byte[] loopback = ByteBuffer.allocate(4).putInt(name.hashCode()).put(0, (byte) 127).array();
        InetAddress address = InetAddress.getByAddress(name, loopback);
        NAMES.put(address.getHostAddress(), name);
        return new InetAddress[] {address};
    }

    /** A class of the JDK would keep the address of whichever machine needs it first, so it gets none. */
    @Hook(ADDRESS)
    public static InetAddress getLocalHost() throws UnknownHostException {
        return Stacks.initializesForAll() ? getAllByName(null)[0] : addressOf(Scheduler.node);
    }

    static InetAddress addressOf(Node node) throws UnknownHostException {
        ByteBuffer bytes = ByteBuffer.allocate(4);
        for (String part : node.ip.split("\\.")) {
            bytes.put((byte) Integer.parseInt(part));
        }
        return InetAddress.getByAddress(node.hostname, bytes.array());
    }

    @Hook(value = ADDRESS, receiver = true)
    public static String getCanonicalHostName(InetAddress address) {
        String name = nameOf(address.getHostAddress());
        return name.equals(Scheduler.node.ip) ? Scheduler.node.hostname : name;
    }

    @Hook(value = "java/nio/channels/Selector", name = "open")
    public static Selector openSelector() {
        return new ChannelSelector(null);
    }

    @Hook(value = "java/nio/channels/SocketChannel", name = "open")
    public static SocketChannel openChannel() {
        return new Channel(null);
    }

    @Hook("java/nio/channels/spi/SelectorProvider")
    public static SelectorProvider provider() {
        return Provider.INSTANCE;
    }
}
