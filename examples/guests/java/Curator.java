import static java.util.concurrent.TimeUnit.MILLISECONDS;

import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.curator.framework.recipes.locks.Lease;
import org.apache.curator.retry.ExponentialBackoffRetry;
import picklock.Known;
import picklock.Lock;
import picklock.Machine;
import picklock.Options;

/** The lock recipes of Apache Curator. */
public class Curator {
    static final String NO_LISTENER = "without a listener, a partitioned holder outlives its session";

    private static CuratorFramework client; // one for each machine, like every static field

    static synchronized CuratorFramework connect(Machine m) {
        if (client == null) {
            var retries = new ExponentialBackoffRetry(100, 3);
            client = CuratorFrameworkFactory.newClient(m.servers(), m.leaseMillis(), m.leaseMillis(), retries);
            client.start();
        }
        return client;
    }

    @Options(zookeeper = true, reentrant = true, known = @Known(name = "overlap/outlived/no-deadline",
            seeds = 11, signatures = "unattributed", needs = "a severe fault", reason = NO_LISTENER))
    public static class Mutex implements Lock {
        private final InterProcessMutex mutex;

        public Mutex(Machine m) {
            mutex = new InterProcessMutex(connect(m), m.key());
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

    /** Keeps its hold until the connection is suspended. */
    @Options(zookeeper = true, renews = true)
    public static class Listening extends Mutex {
        private Runnable lost = () -> {};

        public Listening(Machine m) {
            super(m);
            connect(m).getConnectionStateListenable().addListener((client, state) -> {
                if (!state.isConnected()) {
                    lost.run();
                }
            });
        }

        @Override
        public boolean lock(long wait, Runnable lost) throws Exception {
            boolean acquired = super.lock(wait, lost);
            this.lost = lost;
            return acquired;
        }

        @Override
        public boolean tellsLoss() {
            return true;
        }
    }

    @Options(zookeeper = true, readWrite = true, known = @Known(name = "overlap/outlived/no-deadline",
            seeds = 11, signatures = "unattributed", needs = "a severe fault", reason = NO_LISTENER))
    public static class ReadWrite implements Lock {
        private final InterProcessReadWriteLock locks;

        public ReadWrite(Machine m) {
            locks = new InterProcessReadWriteLock(connect(m), m.key());
        }

        @Override
        public boolean lock(long wait, Runnable lost) throws Exception {
            return locks.writeLock().acquire(wait, MILLISECONDS);
        }

        @Override
        public void unlock() throws Exception {
            locks.writeLock().release();
        }

        @Override
        public boolean rlock(long wait, Runnable lost) throws Exception {
            return locks.readLock().acquire(wait, MILLISECONDS);
        }

        @Override
        public void runlock() throws Exception {
            locks.readLock().release();
        }
    }

    @Options(zookeeper = true, permits = 2, known = @Known(name = "overlap/outlived/no-deadline",
            seeds = 14, signatures = "unattributed", needs = "a fault", reason = NO_LISTENER))
    public static class Semaphore implements Lock {
        private final InterProcessSemaphoreV2 semaphore;
        private Lease permit;

        public Semaphore(Machine m) {
            semaphore = new InterProcessSemaphoreV2(connect(m), m.key(), m.permits());
        }

        @Override
        public boolean lock(long wait, Runnable lost) throws Exception {
            permit = semaphore.acquire(wait, MILLISECONDS);
            return permit != null;
        }

        @Override
        public void unlock() throws Exception {
            permit.close();
        }
    }
}
