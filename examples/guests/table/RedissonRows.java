import static java.util.concurrent.TimeUnit.MILLISECONDS;

import org.redisson.Redisson;
import org.redisson.api.RFencedLock;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import picklock.Lock;
import picklock.Machine;
import picklock.Options;

/** The rows of Redisson in docs/guides/libraries.md. */
public class RedissonRows {
    static final int LEASE = 30_000;
    static final long NO_LIMIT = Integer.MAX_VALUE;

    static RedissonClient connect(Machine m) {
        Config config = new Config().setLockWatchdogTimeout(m.leaseMillis());
        config.useSingleServer().setAddress(m.url());
        if (System.getenv("SMALL_POOL") != null) { // idle connections and threads are slow to simulate
            config.setNettyThreads(2).setThreads(2).useSingleServer().setConnectionMinimumIdleSize(2)
                    .setDnsMonitoringInterval(-1);
        }
        return Redisson.create(config);
    }

    static RedissonClient connectThroughSentinel(Machine m) {
        Config config = new Config().setLockWatchdogTimeout(m.leaseMillis());
        config.useSentinelServers().setMasterName(m.host()).addSentinelAddress("redis://" + m.host() + ":26379")
                .setCheckSentinelsList(false); // the simulation has only one
        if (System.getenv("SMALL_POOL") != null) {
            config.setNettyThreads(2).setThreads(2).useSentinelServers().setMasterConnectionMinimumIdleSize(2)
                    .setSlaveConnectionMinimumIdleSize(1).setDnsMonitoringInterval(-1);
        }
        return Redisson.create(config);
    }

    @Options(lease = LEASE, renews = true)
    public static class Plain implements Lock {
        private final RLock mutex;

        public Plain(Machine m) {
            mutex = connect(m).getLock(m.key());
        }

        @Override
        public boolean lock(long wait, Runnable lost) throws InterruptedException {
            if (wait != NO_LIMIT) {
                return mutex.tryLock(wait, MILLISECONDS);
            }
            mutex.lock();
            return true;
        }

        @Override
        public void unlock() {
            mutex.unlock();
        }
    }

    @Options(lease = LEASE, renews = true)
    public static class Fenced implements Lock {
        private final Machine machine;
        private final RFencedLock mutex;

        public Fenced(Machine m) {
            this(m, connect(m));
        }

        Fenced(Machine m, RedissonClient client) {
            machine = m;
            mutex = client.getFencedLock(m.key());
        }

        @Override
        public boolean lock(long wait, Runnable lost) {
            Long token = wait == NO_LIMIT ? mutex.lockAndGetToken() : mutex.tryLockAndGetToken(wait, MILLISECONDS);
            if (token != null) {
                machine.token(token);
            }
            return token != null;
        }

        @Override
        public void unlock() {
            mutex.unlock();
        }
    }

    @Options(lease = LEASE, renews = true)
    public static class Sentinel extends Fenced {
        public Sentinel(Machine m) {
            super(m, connectThroughSentinel(m));
        }
    }
}
