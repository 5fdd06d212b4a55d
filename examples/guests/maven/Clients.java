import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.sync.RedisCommands;
import java.time.Duration;
import java.util.UUID;
import picklock.Lock;
import picklock.Machine;
import redis.clients.jedis.params.SetParams;

/** The textbook Redis lock on Lettuce and on Jedis. Each machine has one client, which its threads share. */
public class Clients {
    private static final String RELEASE =
            "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0";

    abstract static class Textbook implements Lock {
        final Machine m;
        String token;

        Textbook(Machine m) {
            this.m = m;
        }

        abstract String set();

        @Override
        public boolean lock(long wait, Runnable lost) throws InterruptedException {
            token = UUID.randomUUID().toString();
            for (long end = System.nanoTime() + wait * 1_000_000; System.nanoTime() < end; Thread.sleep(50)) {
                if (set() != null) {
                    return true;
                }
            }
            return false;
        }
    }

    public static class Lettuce extends Textbook {
        private static RedisCommands<String, String> redis;

        public Lettuce(Machine m) {
            super(m);
            synchronized (Lettuce.class) {
                if (redis == null) {
                    RedisURI uri = new RedisURI(m.host(), m.port(), Duration.ofSeconds(2));
                    redis = RedisClient.create(uri).connect().sync();
                }
            }
        }

        @Override
        String set() {
            return redis.set(m.key(), token, SetArgs.Builder.nx().px(m.leaseMillis()));
        }

        @Override
        public void unlock() {
            redis.eval(RELEASE, ScriptOutputType.INTEGER, new String[] {m.key()}, token);
        }
    }

    public static class Jedis extends Textbook {
        private static redis.clients.jedis.RedisClient pool;

        public Jedis(Machine m) {
            super(m);
            synchronized (Jedis.class) {
                if (pool == null) {
                    pool = redis.clients.jedis.RedisClient.create(m.host(), m.port());
                }
            }
        }

        @Override
        String set() {
            return pool.set(m.key(), token, SetParams.setParams().nx().px(m.leaseMillis()));
        }

        @Override
        public void unlock() {
            pool.eval(RELEASE, 1, m.key(), token);
        }
    }
}
