import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import picklock.Machine;
import picklock.Options;

/** Correct Redis locks. Each class named Broken... differs from its base class by one mistake. */
public class Pairs {
    static String ifOwner(String command) {
        return "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call(" + command + ") end return 0";
    }

    static long now() {
        return System.nanoTime() / 1_000_000;
    }

    public static class Lock implements picklock.Lock {
        final Machine m;
        final Redis redis;
        String token;

        public Lock(Machine m) {
            this.m = m;
            redis = new Redis(m.host(), m.port());
        }

        String newToken() {
            return UUID.randomUUID().toString();
        }

        boolean attempt(Runnable lost) throws IOException {
            return redis.call("SET", m.key(), token, "NX", "PX", m.leaseMillis()) != null;
        }

        @Override
        public boolean lock(long wait, Runnable lost) throws IOException, InterruptedException {
            token = newToken();
            for (long end = now() + wait; now() < end; Thread.sleep(50)) {
                if (attempt(lost)) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public void unlock() throws IOException {
            redis.call("EVAL", ifOwner("'DEL', KEYS[1]"), 1, m.key(), token);
        }
    }

    public static class BrokenCheckThenDelete extends Lock {
        public BrokenCheckThenDelete(Machine m) {
            super(m);
        }

        @Override
        public void unlock() throws IOException {
            if (token.equals(redis.call("GET", m.key()))) {
                redis.call("DEL", m.key());
            }
        }
    }

    public static class BrokenSeparateExpiry extends Lock {
        public BrokenSeparateExpiry(Machine m) {
            super(m);
        }

        @Override
        boolean attempt(Runnable lost) throws IOException {
            return redis.call("SETNX", m.key(), token).equals("1")
                    && redis.call("PEXPIRE", m.key(), m.leaseMillis()).equals("1");
        }
    }

    public static class BrokenConstantToken extends Lock {
        public BrokenConstantToken(Machine m) {
            super(m);
        }

        @Override
        String newToken() {
            return "locked";
        }
    }

    public static class Deadline extends Lock {
        public Deadline(Machine m) {
            super(m);
        }

        @Override
        boolean attempt(Runnable lost) throws IOException {
            m.until(now() + m.leaseMillis() * 98L / 100);
            return super.attempt(lost);
        }
    }

    public static class BrokenDeadlineFromReply extends Deadline {
        public BrokenDeadlineFromReply(Machine m) {
            super(m);
        }

        @Override
        boolean attempt(Runnable lost) throws IOException {
            boolean acquired = super.attempt(lost);
            m.until(now() + m.leaseMillis() * 98L / 100);
            return acquired;
        }
    }

    @Options(renews = true)
    public static class Watchdog extends Lock {
        // One for each machine, like every static field.
        private static final ScheduledExecutorService ALARMS = Executors.newSingleThreadScheduledExecutor();
        private CountDownLatch release;

        public Watchdog(Machine m) {
            super(m);
        }

        @Override
        boolean attempt(Runnable lost) throws IOException {
            long began = now();
            if (!super.attempt(lost) || now() - began > m.leaseMillis() / 2) {
                return false;
            }
            String owner = token;
            CountDownLatch released = release = new CountDownLatch(1);
            new Thread(() -> renew(owner, released, lost, began)).start();
            return true;
        }

        Future<?> alarm(Runnable lost, long began) {
            return ALARMS.schedule(lost, began + m.leaseMillis() * 9L / 10 - now(), MILLISECONDS);
        }

        private void renew(String owner, CountDownLatch released, Runnable lost, long acquired) {
            Future<?> alarm = alarm(lost, acquired);
            String extend = ifOwner("'PEXPIRE', KEYS[1], ARGV[2]");
            try {
                while (!released.await(m.leaseMillis() / 4, MILLISECONDS)) {
                    long began = now();
                    if (redis.call("EVAL", extend, 1, m.key(), owner, m.leaseMillis()).equals("0")) {
                        lost.run();
                        break;
                    }
                    alarm.cancel(false);
                    alarm = alarm(lost, began);
                }
            } catch (IOException | InterruptedException e) {
                lost.run();
            }
            alarm.cancel(false);
        }

        @Override
        public void unlock() throws IOException {
            release.countDown();
            super.unlock();
        }

        @Override
        public boolean tellsLoss() {
            return true;
        }
    }

    public static class BrokenWatchdogWithoutAlarm extends Watchdog {
        public BrokenWatchdogWithoutAlarm(Machine m) {
            super(m);
        }

        @Override
        Future<?> alarm(Runnable lost, long began) {
            return new CompletableFuture<>(); // only a reply can report the loss
        }
    }
}
