import java.io.IOException;
import java.util.Arrays;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import picklock.JobMachine;
import picklock.Machine;

/** The Go program, for the portable words. A generated subclass passes the point and declares the options. */
public abstract class Program {
    static final String ACQUIRE = "if redis.call('EXISTS', KEYS[1]) == 1 then return 0 end "
            + "redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2]) return 1";
    static final String RENEW =
            "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('PEXPIRE', KEYS[1], ARGV[2]) end return 0";
    static final String RELEASE =
            "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0";

    final Set<String> words;
    final String machine;
    final long lease;
    final Connections db;
    final Surroundings around;

    Program(Machine m, String point, long lease) {
        words = Set.of(point.split("\\."));
        machine = m.name();
        this.lease = lease;
        db = new Connections(m.host(), m.port());
        around = new Surroundings(db, words, machine, lease);
    }

    boolean has(String... any) {
        return Arrays.stream(any).anyMatch(words::contains);
    }

    static long now() {
        return System.nanoTime() / 1_000_000;
    }

    /** Runs the work under the locks if prepare says so, and reports whether it did. */
    boolean locked(String suffix, Callable<Boolean> prepare, Callable<Boolean> work) throws Exception {
        Hold outer = new Hold("billing" + suffix, lease * (has("twoleases") ? 4 : 1));
        Callable<Boolean> section = () -> {
            if (!prepare.call()) {
                return false;
            }
            around.afterAcquire(outer.key);
            try {
                return work.call();
            } finally {
                around.beforeRelease(outer.key);
            }
        };
        Callable<Boolean> nested = () -> holding(new Hold("ledger" + suffix, lease), 0, section);
        return holding(outer, has("poll") ? lease * 6 / 5 : 0, has("nested") ? nested : section);
    }

    boolean holding(Hold hold, long patience, Callable<Boolean> body) throws Exception {
        if (!hold.acquire(patience, lease / 10) && !has("bug-ignorerefusal")) {
            around.refused();
            return false;
        } else if (has("bug-earlyrelease")) {
            hold.releaseQuietly();
            return body.call();
        } else if (has("bug-keeponerror")) {
            boolean worked = body.call();
            hold.releaseQuietly();
            return worked;
        }
        try {
            return body.call();
        } finally {
            hold.releaseQuietly();
        }
    }

    /** One acquire of a key, and the hold that follows. */
    final class Hold {
        final String key;
        final long ttl;
        String token = "";
        long until;

        Hold(String name, long ttl) {
            key = "lock:" + name + (has("bug-hostkey") ? ":" + machine : "");
            this.ttl = ttl;
        }

        boolean attempt() throws IOException {
            token = UUID.randomUUID().toString();
            until = now() + ttl * 9 / 10;
            try {
                return take();
            } catch (IOException e) {
                if (has("failsopen", "bug-erroracquire")) {
                    return true;
                }
                throw e;
            }
        }

        boolean take() throws IOException {
            if (has("bug-getset")) {
                return !db.succeeds("EXISTS", key) && db.succeeds("SET", key, token, "PX", ttl);
            } else if (has("bug-nottl")) {
                return db.succeeds("SETNX", key, token);
            } else if (has("bug-setnxexpire")) {
                return db.succeeds("SETNX", key, token) && db.succeeds("PEXPIRE", key, ttl);
            } else if (has("lua")) {
                return db.succeeds("EVAL", ACQUIRE, 1, key, token, ttl);
            }
            return db.succeeds("SET", key, token, "PX", ttl, "NX");
        }

        boolean acquire(long patience, long pause) throws IOException, InterruptedException {
            long end = now() + patience;
            while (!attempt()) {
                if (now() >= end) {
                    return false;
                }
                Thread.sleep(ThreadLocalRandom.current().nextLong(pause / 2, pause));
            }
            return true;
        }

        boolean renew() throws IOException {
            long sent = now();
            if (!db.succeeds("EVAL", RENEW, 1, key, token, ttl) && !has("bug-neverstepdown")) {
                return false;
            }
            until = sent + ttl * 9 / 10;
            return true;
        }

        void release() throws IOException {
            if (!has("bug-plaindel", "bug-getdel")) {
                db.call("EVAL", RELEASE, 1, key, token);
            } else if (has("bug-plaindel") || token.equals(db.call("GET", key))) {
                db.call("DEL", key);
            }
        }

        void releaseQuietly() {
            try {
                release();
            } catch (IOException e) {
                // The key expires.
            }
        }
    }

    public abstract static class OfJob extends Program implements picklock.Job {
        final JobMachine m;

        OfJob(JobMachine m, String point, long lease) {
            super(m, point, lease);
            this.m = m;
        }

        @Override
        public void run() throws Exception {
            around.beforeLock();
            if (locked("", () -> true, this::work)) {
                around.afterRelease();
            }
        }

        boolean work() {
            m.work();
            return true;
        }
    }

    public abstract static class OfHandler extends Program implements picklock.Handler {
        final JobMachine m;

        OfHandler(JobMachine m, String point, long lease) {
            super(m, point, lease);
            this.m = m;
        }

        public void pay(String order) throws Exception {
            Payment payment = new Payment(order);
            around.beforeLock();
            if (has("once", "bug-readfirst") && !payment.read() || !locked(":" + order, payment::prepare, payment::work)) {
                return;
            }
            if (has("bug-writelast")) {
                payment.write();
            }
            around.afterRelease();
        }

        public boolean invariant() {
            for (String order : new String[] {"order-1", "order-2"}) {
                int charges = stored("charges:" + order);
                if (has("once") ? charges > 1 : charges != stored("balance:" + order)) {
                    return false;
                }
            }
            return true;
        }

        int stored(String key) {
            return Integer.parseInt(m.store().get(key, "0"));
        }

        final class Payment {
            final String order;
            final String key;
            int value;

            Payment(String order) {
                this.order = order;
                key = (has("once") ? "done:" : "balance:") + order;
            }

            boolean read() throws IOException {
                if (has("receipt")) {
                    return !db.succeeds("GET", key);
                }
                value = stored(key);
                return !has("once") || value == 0;
            }

            boolean prepare() throws IOException {
                boolean wanted = has("bug-readfirst", "bug-norecheck") || read();
                if (wanted && has("mark")) {
                    put();
                }
                return wanted;
            }

            boolean work() throws IOException {
                m.work();
                if (!has("bug-writelast")) {
                    write();
                }
                return true;
            }

            void write() throws IOException {
                if (!has("mark")) {
                    put();
                }
                m.store().update("charges:" + order, old -> Integer.toString(Integer.parseInt(old) + 1), "0");
            }

            void put() throws IOException {
                if (has("receipt")) {
                    db.call("SET", key, 1, "EX", 90 * 86_400);
                } else {
                    m.store().put(key, Integer.toString(value + 1));
                }
            }
        }
    }

    public abstract static class OfLoop extends Program implements picklock.Leader {
        final JobMachine m;

        OfLoop(JobMachine m, String point, long lease) {
            super(m, point, lease);
            this.m = m;
        }

        @Override
        public void run() throws InterruptedException {
            while (true) {
                around.beforeLock();
                try {
                    campaign(new Hold("leader", lease));
                } catch (IOException e) {
                    if (has("bug-exitonerror")) {
                        return;
                    }
                }
                Thread.sleep(lease / 4);
            }
        }

        void campaign(Hold hold) throws IOException, InterruptedException {
            if (!hold.attempt()) {
                around.refused();
                return;
            }
            around.afterAcquire(hold.key);
            try {
                lead(hold);
            } finally {
                around.beforeRelease(hold.key);
                hold.releaseQuietly();
                around.afterRelease();
            }
        }

        void lead(Hold hold) throws IOException, InterruptedException {
            while (now() < hold.until) {
                m.duty();
                Thread.sleep(lease / 5);
                try {
                    if (!hold.renew()) {
                        return;
                    }
                } catch (IOException e) {
                    if (has("bug-exitonerror")) {
                        throw e;
                    }
                }
            }
        }
    }

    public abstract static class OfLock extends Program implements picklock.Lock {
        final Machine m;
        final Hold hold;

        OfLock(Machine m, String point, long lease) {
            super(m, point, lease);
            this.m = m;
            hold = new Hold("mutex:" + m.key(), m.leaseMillis());
        }

        @Override
        public boolean lock(long wait, Runnable lost) throws IOException, InterruptedException {
            around.beforeLock();
            if (!hold.acquire(wait, 100)) {
                around.refused();
                return false;
            }
            around.afterAcquire(hold.key);
            m.until(hold.until);
            return true;
        }

        @Override
        public void unlock() throws IOException {
            around.beforeRelease(hold.key);
            hold.release();
            around.afterRelease();
        }
    }
}
