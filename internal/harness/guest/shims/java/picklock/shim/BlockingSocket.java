package picklock.shim;

import java.io.FileDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketImpl;
import java.net.SocketOption;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/** The implementation of java.net.Socket. */
final class BlockingSocket extends SocketImpl {
    private final Connection connection;
    private final Map<Integer, Object> options = new HashMap<>(Map.of(SO_TIMEOUT, 0, SO_SNDBUF, 65536,
            SO_RCVBUF, 65536, IP_TOS, 0, SO_LINGER, -1, SO_BINDADDR, InetAddress.getLoopbackAddress()));

    BlockingSocket(Connection connection) {
        this.connection = connection;
    }

    private final class Input extends InputStream {
        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one) < 0 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            long timeout = Scheduler.timeout((int) options.get(SO_TIMEOUT));
            if (length > 0 && !Scheduler.block(connection::readable, timeout, false)) {
                throw new SocketTimeoutException("Read timed out");
            }
            return connection.read(ByteBuffer.wrap(buffer, offset, length));
        }

        @Override
        public int available() {
            return connection.available();
        }
    }

    private final class Output extends OutputStream {
        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b});
        }

        @Override
        public void write(byte[] data, int offset, int length) throws IOException {
            connection.write(data, offset, length);
        }
    }

    @Override
    protected void create(boolean stream) {
        fd = new FileDescriptor();
    }

    @Override
    protected void connect(SocketAddress to, int millis) throws IOException {
        connection.dial((InetSocketAddress) to);
        address = connection.remote.getAddress();
        port = connection.remote.getPort();
        Scheduler.block(connection::dialEnded, Scheduler.timeout(millis), false);
        if (!connection.finishDial()) {
            close();
            throw new SocketTimeoutException("Connect timed out");
        }
    }

    @Override
    protected void connect(String host, int port) throws IOException {
        connect(new InetSocketAddress(host, port), 0);
    }

    @Override
    protected void connect(InetAddress host, int port) throws IOException {
        connect(new InetSocketAddress(host, port), 0);
    }

    @Override
    protected InputStream getInputStream() {
        return new Input();
    }

    @Override
    protected OutputStream getOutputStream() {
        return new Output();
    }

    @Override
    protected int available() {
        return connection.available();
    }

    @Override
    protected void close() {
        connection.close();
    }

    @Override
    protected void shutdownInput() {
        connection.deliver("closed", "eof");
    }

    /** The simulator has no half-closed connections: the server learns of it at the close. */
    @Override
    protected void shutdownOutput() {}

    @Override
    public void setOption(int option, Object value) {
        options.put(option, value);
        if (option == SO_KEEPALIVE) {
            connection.setOption("SO_KEEPALIVE", value);
        }
    }

    @Override
    public Object getOption(int option) {
        return options.getOrDefault(option, false);
    }

    @Override
    protected <T> void setOption(SocketOption<T> option, T value) {
        connection.setOption(option.name(), value);
    }

    @Override
    protected <T> T getOption(SocketOption<T> option) {
        return option.type().cast(connection.option(option.name()));
    }

    @Override
    protected void bind(InetAddress host, int port) {
        localport = port;
    }

    @Override
    protected void listen(int backlog) {
        Escapes.forbid("a listening socket");
    }

    @Override
    protected void accept(SocketImpl socket) {
        listen(0);
    }

    @Override
    protected void sendUrgentData(int data) {
        Escapes.forbid("urgent data");
    }
}
