import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.redisson.api.RLock;
import org.redisson.api.RTopic;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.LongCodec;

/** A waiter must wake up although the message of a release overtakes the refusal of its last attempt. */
public class WriteLockWakeup {
    private static final long LEASE = 30_000; // Redisson's default
    private static final int LIMIT = 10; // seconds
    private static final long MARKER = 7; // a message that locks ignore

    public static void main(String[] args) {
        RelayedRedis.exitWith(() -> {
            RelayedRedis redis = new RelayedRedis(LEASE);
            return wakes(redis, "control, plain lock", c -> c.getLock("a"), "redisson_lock__channel:{a}")
                    && wakes(redis, "write lock", c -> c.getReadWriteLock("b").writeLock(), "redisson_rwlock:{b}");
        });
    }

    private static boolean wakes(RelayedRedis redis, String title, Function<RedissonClient, RLock> lock, String channel)
            throws Exception {
        RLock holder = lock.apply(redis.direct);
        RLock waiter = lock.apply(redis.relayed);
        waiter.lock(); // loads the scripts, so that each later attempt is one request
        waiter.unlock();
        holder.lock();

        // The waiter tries, subscribes, and tries again before it sleeps.
        RelayedRedis.Delay refusal = redis.delayReply(2);
        FutureTask<Void> acquired = new FutureTask<>(waiter::lock, null);
        new Thread(acquired).start();
        refusal.await();
        holder.unlock();
        awaitMessages(redis.relayed.getTopic(channel, LongCodec.INSTANCE));
        refusal.end();

        try {
            acquired.get(LIMIT, SECONDS);
            System.out.println("PASS " + title + ": the waiter has acquired");
            return true;
        } catch (TimeoutException asleep) {
            String state = holder.isLocked() ? "taken" : "free";
            System.out.printf("FAIL %s: %d s after the release, it is %s and the waiter sleeps%n", title, LIMIT, state);
            return false;
        }
    }

    /** Returns once the client has handled the channel's earlier messages, which it does in order. */
    private static void awaitMessages(RTopic channel) throws Exception {
        CompletableFuture<Void> handled = new CompletableFuture<>();
        channel.addListener(Long.class, (name, message) -> {
            if (message == MARKER) {
                handled.complete(null);
            }
        });
        channel.publish(MARKER);
        handled.get(RelayedRedis.PATIENCE, SECONDS);
    }
}
