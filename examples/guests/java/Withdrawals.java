import java.io.IOException;
import java.util.UUID;
import picklock.Handler;
import picklock.JobMachine;
import picklock.Options;

/** A handler with a lock for each account. It books a withdrawal only after it has released the lock. */
@Options(lease = 30_000, longest = 5000, concurrent = true, calls = {"withdraw alice", "withdraw bob"})
public class Withdrawals implements Handler {
    static final String RELEASE =
            "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";
    static final String OPENING_BALANCE = "100";
    static final int AMOUNT = 60;

    final JobMachine m;
    final Redis redis;
    boolean booksLate = true;

    public Withdrawals(JobMachine m) {
        this.m = m;
        redis = new Redis(m.host(), m.port());
    }

    public void withdraw(String account) throws IOException {
        UUID token = UUID.randomUUID();
        if (redis.call("SET", "lock:" + account, token, "NX", "PX", 30_000) == null) {
            return;
        }
        try {
            if (balance(account) < AMOUNT) {
                return;
            }
            m.work();
            if (!booksLate) {
                book(account);
            }
        } finally {
            redis.call("EVAL", RELEASE, 1, "lock:" + account, token);
        }
        if (booksLate) {
            book(account);
        }
    }

    int balance(String account) {
        return Integer.parseInt(m.store().get(account, OPENING_BALANCE));
    }

    void book(String account) {
        m.store().update(account, old -> Integer.toString(Integer.parseInt(old) - AMOUNT), OPENING_BALANCE);
    }

    public void invariant() {
        assert balance("alice") >= 0 && balance("bob") >= 0 : "an account is overdrawn";
    }

    public static class Repaired extends Withdrawals {
        public Repaired(JobMachine m) {
            super(m);
            booksLate = false;
        }
    }
}
