package picklock.shim;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/** A TCP connection, behind a socket or a channel. Nothing here blocks. */
final class Connection {
    private static final int FIRST_PORT = 32768;

    private final Node node = Scheduler.node;
    private final int id = node.connections.size();
    private final Deque<ByteBuffer> inbox = new ArrayDeque<>();
    private final Map<String, Object> options = new HashMap<>( // the defaults of Linux
            Map.of("SO_KEEPALIVE", false, "TCP_KEEPIDLE", 7200, "TCP_KEEPINTERVAL", 75, "TCP_KEEPCOUNT", 9));
    private boolean open;
    private boolean eof;
    private String failure;
    InetSocketAddress local;
    InetSocketAddress remote;

    Connection() {
        node.connections.add(this);
    }

    /** Takes an event of the host. */
    void deliver(String verb, String field) {
        switch (verb.equals("closed") ? field : verb) {
            case "data" -> inbox.add(ByteBuffer.wrap(Host.HEX.parseHex(field)));
            case "open" -> open = true;
            case "eof" -> eof = true;
            case "timeout" -> failure = "Connection timed out";
            default -> failure = "Connection " + field;
        }
    }

    void dial(InetSocketAddress to) throws IOException {
        local = new InetSocketAddress(Network.addressOf(node), FIRST_PORT + id % FIRST_PORT);
        remote = to;
        node.send("dial " + id + " " + Host.encode(Network.nameOf(to.getHostString())) + " " + to.getPort());
        sendKeepAlive();
    }

    boolean dialEnded() {
        return open || failure != null;
    }

    boolean finishDial() throws ConnectException {
        if (!open && failure != null) {
            throw new ConnectException(failure);
        }
        return open;
    }

    boolean readable() {
        return !inbox.isEmpty() || eof || failure != null;
    }

    int available() {
        return inbox.stream().mapToInt(ByteBuffer::remaining).sum();
    }

    int read(ByteBuffer into) throws IOException {
        if (inbox.isEmpty()) {
            check();
            return eof ? -1 : 0;
        }
        int start = into.position();
        while (into.hasRemaining() && !inbox.isEmpty()) {
            ByteBuffer first = inbox.peek();
            int length = Math.min(first.remaining(), into.remaining());
            into.put(first.array(), first.position(), length);
            if (!first.position(first.position() + length).hasRemaining()) {
                inbox.pop();
            }
        }
        return into.position() - start;
    }

    void write(byte[] data, int offset, int length) throws IOException {
        if (failure != null && node.traced && Scheduler.simulated()) {
            node.send("broken " + id);
        }
        check();
        String hex = Host.HEX.formatHex(data, offset, offset + length);
        String site = node.traced ? Host.encode(Stacks.site()) : "";
        node.send("write " + id + " " + Scheduler.running.purpose + " " + hex + " " + site);
    }

    private void check() throws SocketException {
        Scheduler.checkAlive();
        if (node != Scheduler.node) {
            throw Stacks.refuse("two machines use one connection, which a shared package keeps in a static field");
        }
        if (failure != null) {
            throw new SocketException(failure);
        }
    }

    void close() {
        if (Scheduler.simulated()) { // a finalizer runs at no particular time
            failure = "Socket closed";
            inbox.clear();
            node.send("close " + id);
        }
    }

    Object option(String name) {
        return options.get(name);
    }

    void setOption(String name, Object value) {
        options.put(name, value);
        sendKeepAlive();
    }

    private void sendKeepAlive() {
        long seconds = (int) option("TCP_KEEPIDLE") + (int) option("TCP_KEEPINTERVAL") * (int) option("TCP_KEEPCOUNT");
        node.send("keepalive " + id + " " + ((boolean) option("SO_KEEPALIVE") ? seconds * 1_000_000 : 0));
    }
}
