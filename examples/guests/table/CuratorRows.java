import static java.util.concurrent.TimeUnit.MILLISECONDS;

import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;
import picklock.Lock;
import picklock.Machine;
import picklock.Options;

/** The rows of Curator in docs/guides/libraries.md. */
public class CuratorRows {
    static final int SESSION = 40_000; // Curator asks for 60 s, and a server with a tick of 2 s grants this

    @Options(zookeeper = true, lease = SESSION)
    public static class Plain implements Lock {
        final CuratorFramework client;
        private final InterProcessMutex mutex;

        public Plain(Machine m) {
            client = CuratorFrameworkFactory.builder().connectString(m.servers()).sessionTimeoutMs(m.leaseMillis())
                    .retryPolicy(new ExponentialBackoffRetry(1000, 3)).build();
            client.start();
            mutex = new InterProcessMutex(client, m.key());
        }

        @Override
        public boolean lock(long wait, Runnable lost) throws Exception {
            return mutex.acquire(wait, MILLISECONDS);
        }

        @Override
        public void unlock() throws Exception {
            mutex.release();
        }
    }

    /** Stops the work on SUSPENDED and on LOST. */
    @Options(zookeeper = true, lease = SESSION, renews = true)
    public static class Listening extends Plain {
        private volatile Runnable lost = () -> {};

        public Listening(Machine m) {
            super(m);
            client.getConnectionStateListenable().addListener((source, state) -> {
                if (!state.isConnected()) {
                    lost.run();
                }
            });
        }

        @Override
        public boolean lock(long wait, Runnable lost) throws Exception {
            if (!super.lock(wait, lost)) {
                return false;
            }
            this.lost = lost;
            if (!client.getZookeeperClient().isConnected()) { // it may have changed since the last reply
                lost.run();
            }
            return true;
        }

        @Override
        public boolean tellsLoss() {
            return true;
        }
    }
}
