import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.time.Duration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;
import org.springframework.integration.redis.util.RedisLockRegistry.RedisLockType;
import picklock.Known;
import picklock.Lock;
import picklock.Machine;
import picklock.Options;

/** The locks of Spring Integration's RedisLockRegistry, on Lettuce. */
public class SpringLocks {
    private static RedisLockRegistry registry; // one for each machine, like every static field

    static synchronized RedisLockRegistry connect(Machine m, RedisLockType type) {
        if (registry == null) {
            var client = LettuceClientConfiguration.builder().commandTimeout(Duration.ofSeconds(2)).build();
            var connections = new LettuceConnectionFactory(new RedisStandaloneConfiguration(m.host(), m.port()), client);
            connections.afterPropertiesSet();
            registry = new RedisLockRegistry(connections, "locks", m.leaseMillis());
            registry.setRedisLockType(type);
        }
        return registry;
    }

    @Options(reentrant = true)
    public static class Polling implements Lock {
        private final java.util.concurrent.locks.Lock mutex;

        public Polling(Machine m) {
            this(m, RedisLockType.SPIN_LOCK);
        }

        Polling(Machine m, RedisLockType type) {
            mutex = connect(m, type).obtain(m.key());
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

    @Options(reentrant = true, known = @Known(name = "stuck/asleep/no-retry", seeds = 56,
            reason = "a timed waiter sleeps through the key's expiry (RedisLockRegistry)"))
    public static class Notified extends Polling {
        public Notified(Machine m) {
            super(m, RedisLockType.PUB_SUB_LOCK);
        }
    }
}
