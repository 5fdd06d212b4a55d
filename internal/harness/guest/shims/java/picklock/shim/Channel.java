package picklock.shim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.Set;
import java.util.function.BooleanSupplier;
import jdk.net.ExtendedSocketOptions;

/** The implementation of SocketChannel. */
final class Channel extends SocketChannel {
    private final Connection connection = new Connection();
    private boolean connected;
    private Socket socket;

    /** Of the latest dial or write. What an event loop does with the reply continues that work. */
    private Origin origin = Origin.NONE;

    /** One that comes from the provider is that of an event loop. */
    Channel(Provider provider) {
        super(provider);
    }

    private boolean isOfEventLoop() {
        return provider() != null && isRegistered();
    }

    private void noteOrigin() {
        if (isOfEventLoop()) {
            origin = Origin.current();
        }
    }

    private void resumeOrigin() {
        if (isOfEventLoop()) {
            origin.enter();
        }
    }

    int readyOps() {
        if (!connected) {
            return connection.dialEnded() ? SelectionKey.OP_CONNECT : 0;
        }
        return SelectionKey.OP_WRITE | (connection.readable() ? SelectionKey.OP_READ : 0);
    }

    private void awaitIfBlocking(BooleanSupplier ready) throws IOException {
        if (isBlocking() && !Scheduler.block(ready, Scheduler.NEVER, true)) {
            close();
            throw new ClosedByInterruptException();
        }
    }

    @Override
    public boolean connect(SocketAddress to) throws IOException {
        noteOrigin();
        connection.dial((InetSocketAddress) to);
        return finishConnect();
    }

    @Override
    public boolean finishConnect() throws IOException {
        awaitIfBlocking(connection::dialEnded);
        resumeOrigin();
        connected = connection.finishDial();
        return connected;
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        awaitIfBlocking(connection::readable);
        resumeOrigin();
        return connection.read(into);
    }

    @Override
    public long read(ByteBuffer[] buffers, int offset, int length) throws IOException {
        for (int i = offset; i < offset + length; i++) {
            if (buffers[i].hasRemaining()) {
                return read(buffers[i]);
            }
        }
        return 0;
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
        byte[] data = new byte[from.remaining()];
        from.get(data);
        noteOrigin();
        connection.write(data, 0, data.length);
        return data.length;
    }

    @Override
    public long write(ByteBuffer[] buffers, int offset, int length) throws IOException {
        long written = 0;
        for (int i = offset; i < offset + length; i++) {
            written += write(buffers[i]);
        }
        return written;
    }

    @Override
    public Socket socket() {
        try {
            if (socket == null) {
                socket = new Socket(new BlockingSocket(connection)) {
                    @Override
                    public boolean isConnected() {
                        return connected || super.isConnected();
                    }

                    @Override
                    public SocketAddress getRemoteSocketAddress() {
                        return connection.remote;
                    }

                    @Override
                    public SocketAddress getLocalSocketAddress() {
                        return connection.local;
                    }
                };
            }
            return socket;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    protected void implCloseSelectableChannel() {
        connection.close();
    }

    @Override
    protected void implConfigureBlocking(boolean blocking) {}

    @Override
    public boolean isConnected() {
        return connected && isOpen();
    }

    @Override
    public boolean isConnectionPending() {
        return connection.remote != null && !connected;
    }

    @Override
    public SocketAddress getRemoteAddress() {
        return connection.remote;
    }

    @Override
    public SocketAddress getLocalAddress() {
        return socket().getLocalSocketAddress();
    }

    @Override
    public SocketChannel bind(SocketAddress local) throws IOException {
        socket().bind(local);
        return this;
    }

    @Override
    public SocketChannel shutdownInput() throws IOException {
        socket().shutdownInput();
        return this;
    }

    @Override
    public SocketChannel shutdownOutput() throws IOException {
        socket().shutdownOutput();
        return this;
    }

    @Override
    public <T> SocketChannel setOption(SocketOption<T> option, T value) throws IOException {
        socket().setOption(option, value);
        return this;
    }

    @Override
    public <T> T getOption(SocketOption<T> option) throws IOException {
        return socket().getOption(option);
    }

    @Override
    public Set<SocketOption<?>> supportedOptions() {
        return Set.of(StandardSocketOptions.SO_KEEPALIVE, ExtendedSocketOptions.TCP_KEEPIDLE,
                ExtendedSocketOptions.TCP_KEEPINTERVAL, ExtendedSocketOptions.TCP_KEEPCOUNT);
    }
}
