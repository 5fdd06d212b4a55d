package picklock.shim;

import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.spi.AbstractSelectableChannel;
import java.nio.channels.spi.AbstractSelectionKey;
import java.nio.channels.spi.AbstractSelector;
import java.util.LinkedHashSet;
import java.util.Set;

/** The implementation of Selector. */
final class ChannelSelector extends AbstractSelector {
    /** Polling in a loop must let time pass, as Netty does in the last half millisecond before a deadline. */
    private static final int MAX_POLLS = 32;
    private static final long POLL_PAUSE = 100_000; // nanoseconds

    private final Set<SelectionKey> keys = new LinkedHashSet<>();
    private final Set<SelectionKey> selected = new LinkedHashSet<>();
    private boolean woken;
    private long polledAt;
    private int polls;

    /** One that comes from the provider is that of an event loop. */
    ChannelSelector(Provider provider) {
        super(provider);
    }

    private final class Key extends AbstractSelectionKey {
        private final Channel channel;
        private int interest;

        Key(Channel channel) {
            this.channel = channel;
        }

        @Override
        public SelectableChannel channel() {
            return channel;
        }

        @Override
        public Selector selector() {
            return ChannelSelector.this;
        }

        @Override
        public int interestOps() {
            return interest;
        }

        @Override
        public SelectionKey interestOps(int ops) {
            interest = ops;
            return this;
        }

        @Override
        public int readyOps() {
            return isValid() ? interest & channel.readyOps() : 0;
        }
    }

    @Override
    protected SelectionKey register(AbstractSelectableChannel channel, int ops, Object attachment) {
        SelectionKey key = new Key((Channel) channel).interestOps(ops);
        key.attach(attachment);
        keys.add(key);
        return key;
    }

    private boolean isReady() {
        for (SelectionKey key : keys) {
            if (key.readyOps() != 0) {
                return true;
            }
        }
        return woken;
    }

    @Override
    public int selectNow() {
        polls = polledAt == Scheduler.node.monotonic ? polls + 1 : 0;
        polledAt = Scheduler.node.monotonic;
        if (polls > MAX_POLLS) {
            Scheduler.block(this::isReady, POLL_PAUSE, false);
        }
        return collect();
    }

    private int collect() {
        if (provider() != null) {
            Origin.NONE.enter();
        }
        woken = false;
        keys.removeIf(key -> !key.isValid());
        selected.retainAll(keys);
        for (SelectionKey key : keys) {
            if (key.readyOps() != 0) {
                selected.add(key);
            }
        }
        return selected.size();
    }

    @Override
    public int select(long millis) {
        if (!isOpen()) {
            throw new ClosedSelectorException();
        }
        Scheduler.block(this::isReady, Scheduler.timeout(millis), true);
        return collect();
    }

    @Override
    public int select() {
        return select(0);
    }

    @Override
    public Selector wakeup() {
        woken = true;
        return this;
    }

    @Override
    public Set<SelectionKey> keys() {
        return keys;
    }

    @Override
    public Set<SelectionKey> selectedKeys() {
        return selected;
    }

    @Override
    protected void implCloseSelector() {
        wakeup();
    }
}
