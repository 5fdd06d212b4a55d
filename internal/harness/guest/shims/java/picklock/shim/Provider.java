package picklock.shim;

import java.net.ProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.Pipe;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;

/** The SelectorProvider, from which the event loops of Netty get their selectors and channels. */
final class Provider extends SelectorProvider {
    static final Provider INSTANCE = new Provider();

    private static Error refusal(String what) {
        return Stacks.refuse(what + " is not simulated");
    }

    @Override
    public AbstractSelector openSelector() {
        return new ChannelSelector(this);
    }

    @Override
    public SocketChannel openSocketChannel() {
        return new Channel(this);
    }

    @Override
    public SocketChannel openSocketChannel(ProtocolFamily family) {
        if (family.name().equals("UNIX")) {
            throw refusal("a Unix socket");
        }
        return openSocketChannel();
    }

    @Override
    public DatagramChannel openDatagramChannel() {
        throw refusal("UDP");
    }

    @Override
    public DatagramChannel openDatagramChannel(ProtocolFamily family) {
        return openDatagramChannel();
    }

    @Override
    public ServerSocketChannel openServerSocketChannel() {
        throw refusal("a listening socket");
    }

    @Override
    public ServerSocketChannel openServerSocketChannel(ProtocolFamily family) {
        return openServerSocketChannel();
    }

    @Override
    public Pipe openPipe() {
        throw refusal("a pipe");
    }
}
