import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.redisson.api.RLock;

/** An acquire that is interrupted and throws may leave its key for one lease, but no longer. */
public class LateWatchdog {
    private static final long LEASE = 6_000;
    private static final long WATCHDOG = -1; // as a lease: renew until unlock

    public static void main(String[] args) {
        RelayedRedis.exitWith(() -> {
            RelayedRedis redis = new RelayedRedis(LEASE);
            return expires(redis, "control, fixed lease", LEASE) && expires(redis, "watchdog", WATCHDOG);
        });
    }

    private static boolean expires(RelayedRedis redis, String title, long lease) throws Exception {
        RLock lock = redis.relayed.getLock(title);
        lock.lock(); // loads the scripts, so that the later attempt is one request
        lock.unlock();

        RelayedRedis.Delay grant = redis.delayReply(1);
        FutureTask<Boolean> acquired = new FutureTask<>(() -> lock.tryLock(1_000, lease, MILLISECONDS));
        Thread caller = new Thread(acquired);
        caller.start();
        grant.await();
        caller.interrupt();
        try {
            throw new IllegalStateException("tryLock has returned " + acquired.get(RelayedRedis.PATIENCE, SECONDS));
        } catch (ExecutionException thrown) {
            System.out.println("tryLock has thrown " + thrown.getCause());
        }
        grant.end();

        Thread.sleep(2 * LEASE);
        long left = redis.direct.getLock(title).remainTimeToLive();
        if (left == -2) { // Redis has no such key
            System.out.println("PASS " + title + ": the key is gone");
            return true;
        }
        System.out.printf("FAIL %s: after two leases, the key that nobody holds has %d ms to live%n", title, left);
        return false;
    }
}
