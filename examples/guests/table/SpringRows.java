import static java.util.concurrent.TimeUnit.MILLISECONDS;

import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import picklock.Lock;
import picklock.Machine;
import picklock.Options;

/** The rows of Spring Integration in docs/guides/libraries.md. */
public class SpringRows {
    static final int LEASE = 60_000;

    @Options(lease = LEASE)
    public static class Plain implements Lock {
        final RedisLockRegistry registry;
        private final java.util.concurrent.locks.Lock mutex;

        public Plain(Machine m) {
            var connections = new LettuceConnectionFactory(m.host(), m.port());
            connections.afterPropertiesSet();
            registry = new RedisLockRegistry(connections, "locks", m.leaseMillis());
            mutex = registry.obtain(m.key());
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

    @Options(lease = LEASE, renews = true)
    public static class Renewed extends Plain {
        public Renewed(Machine m) {
            super(m);
            var scheduler = new ThreadPoolTaskScheduler();
            scheduler.initialize();
            registry.setRenewalTaskScheduler(scheduler);
        }
    }
}
