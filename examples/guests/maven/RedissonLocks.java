import static java.util.concurrent.TimeUnit.MILLISECONDS;

import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RPermitExpirableSemaphore;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import picklock.Lock;
import picklock.Machine;
import picklock.Options;

/** The locks of Redisson, in its default configuration. */
public class RedissonLocks {
    static final int LEASE = 30_000; // its default; some scenarios choose another

    private static RedissonClient client; // one for each machine, like every static field

    static synchronized RedissonClient connect(Machine m) {
        if (client == null) {
            Config config = new Config().setLockWatchdogTimeout(m.leaseMillis());
            config.useSingleServer().setAddress("redis://" + m.servers());
            client = Redisson.create(config);
        }
        return client;
    }

    /** The watchdog renews it. */
    @Options(lease = LEASE, renews = true, reentrant = true)
    public static class Watched implements Lock {
        final RLock mutex;

        public Watched(Machine m) {
            this(connect(m).getLock(m.key()));
        }

        Watched(RLock mutex) {
            this.mutex = mutex;
        }

        @Override
        public boolean lock(long wait, Runnable lost) throws InterruptedException {
            return mutex.tryLock(wait, MILLISECONDS);
        }

        @Override
        public void unlock() {
            mutex.unlock();
        }
    }

    @Options(lease = LEASE, renews = true, reentrant = true, fair = true)
    public static class Fair extends Watched {
        public Fair(Machine m) {
            super(connect(m).getFairLock(m.key()));
        }
    }

    @Options(lease = LEASE, renews = true, reentrant = true, readWrite = true)
    public static class ReadWrite extends Watched {
        private final RLock shared;

        public ReadWrite(Machine m) {
            super(connect(m).getReadWriteLock(m.key()).writeLock());
            shared = connect(m).getReadWriteLock(m.key()).readLock();
        }

        @Override
        public boolean rlock(long wait, Runnable lost) throws InterruptedException {
            return shared.tryLock(wait, MILLISECONDS);
        }

        @Override
        public void runlock() {
            shared.unlock();
        }
    }

    /** The plain RSemaphore has no lease, so a crash would take a permit with it by design. */
    @Options(lease = LEASE, permits = 2)
    public static class Semaphore implements Lock {
        private final RPermitExpirableSemaphore semaphore;
        private final int lease;
        private String permit;

        public Semaphore(Machine m) {
            semaphore = connect(m).getPermitExpirableSemaphore(m.key());
            semaphore.trySetPermits(m.permits());
            lease = m.leaseMillis();
        }

        @Override
        public boolean lock(long wait, Runnable lost) throws InterruptedException {
            permit = semaphore.tryAcquire(wait, lease, MILLISECONDS);
            return permit != null;
        }

        @Override
        public void unlock() {
            semaphore.release(permit);
        }
    }
}
