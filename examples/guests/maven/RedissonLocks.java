import static java.util.concurrent.TimeUnit.MILLISECONDS;

import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RPermitExpirableSemaphore;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import picklock.Known;
import picklock.Lock;
import picklock.Machine;
import picklock.Options;

/** The locks of Redisson, in its default configuration unless the variable SMALL_POOL is set. */
public class RedissonLocks {
    static final int LEASE = 30_000; // its default; some scenarios choose another

    // Its defects; docs/reference/track-record.md describes each.
    static final String RECOUNTED = "a re-entry after the key has expired counts from one again (RedissonLock)";
    static final String LATE_RELEASE = "a delayed release frees the thread's next hold (RedissonFairLock)";
    static final String UNQUEUED = "a waiter whose clock is behind loses its place, and sleeps on (RedissonFairLock)";
    static final String ADDED_TTL = "each re-entry adds a lease, and waiters sleep that long (RedissonWriteLock)";
    static final String NOT_PARKED = "a writer's release wakes only waiters that are parked (LockPubSub)";
    static final String NOT_TOLD = "a holder is not told when its renewals fail (LockTask)";
    static final String CLIENT_TIME = "the client dates a permit (RedissonPermitExpirableSemaphore)";

    private static RedissonClient client; // one for each machine, like every static field

    static synchronized RedissonClient connect(Machine m) {
        if (client == null) {
            Config config = new Config().setLockWatchdogTimeout(m.leaseMillis());
            config.useSingleServer().setAddress("redis://" + m.servers());
            if (System.getenv("SMALL_POOL") != null) { // faster; the counts below are those of the default
                config.setNettyThreads(2).setThreads(2).useSingleServer().setConnectionMinimumIdleSize(2)
                        .setDnsMonitoringInterval(-1);
            }
            client = Redisson.create(config);
        }
        return client;
    }

    /** The watchdog renews it. */
    @Options(lease = LEASE, renews = true, reentrant = true, known = {
        @Known(name = "overlap/outlived/no-deadline", seeds = 56, signatures = "unattributed", needs = "a fault",
                reason = NOT_TOLD),
        @Known(name = "overlap/deleted/inner-release", seeds = 1, signatures = "Unlock: EVAL", needs = "a severe fault",
                reason = RECOUNTED)})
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

    @Options(lease = LEASE, renews = true, reentrant = true, fair = true, known = {
        @Known(name = "overlap/outlived/no-deadline", seeds = 46, signatures = "unattributed", needs = "a fault",
                reason = NOT_TOLD),
        @Known(name = "overlap/deleted/inner-release", seeds = 1, signatures = "Unlock: EVAL", needs = "a severe fault",
                reason = RECOUNTED),
        @Known(name = "overlap/identity/reused", seeds = 4, signatures = "Unlock: EVAL", needs = "a severe fault",
                reason = LATE_RELEASE),
        @Known(name = "stuck/retrying/free-lock", seeds = 9, signatures = "Lock", needs = "a severe fault",
                reason = UNQUEUED),
        @Known(name = "stuck/asleep/no-retry", seeds = 1, signatures = "Lock", needs = "a severe fault",
                reason = UNQUEUED)})
    public static class Fair extends Watched {
        public Fair(Machine m) {
            super(connect(m).getFairLock(m.key()));
        }
    }

    @Options(lease = LEASE, renews = true, reentrant = true, readWrite = true, known = {
        @Known(name = "overlap/outlived/no-deadline", seeds = 75, signatures = "unattributed", needs = "a fault",
                reason = NOT_TOLD),
        @Known(name = "stuck/asleep/no-retry", seeds = 33, signatures = "Lock", needs = "a fault", reason = ADDED_TTL),
        @Known(name = "stuck/asleep/notified", seeds = 1, signatures = "Lock", needs = "no fault", reason = NOT_PARKED),
        @Known(name = "overlap/deleted/inner-release", seeds = 1, signatures = "Unlock: EVAL", needs = "a severe fault",
                reason = RECOUNTED)})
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
    @Options(lease = LEASE, permits = 2, known = {
        @Known(name = "overlap/expired/clock", seeds = 35, reason = CLIENT_TIME),
        @Known(name = "overlap/deleted/acquire", seeds = 16, reason = CLIENT_TIME)})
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
