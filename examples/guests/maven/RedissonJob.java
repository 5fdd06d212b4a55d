import java.util.concurrent.locks.Lock;
import org.redisson.Redisson;
import org.redisson.config.Config;
import picklock.Job;
import picklock.JobMachine;
import picklock.Options;

/** A job that is skipped if another machine has Redisson's lock. The watchdog renews that while the work goes on. */
@Options(lease = 90_000, longest = 60_000)
public class RedissonJob implements Job {
    private final Lock mutex;
    private final JobMachine m;

    public RedissonJob(JobMachine m) {
        // By default each machine pings 24 idle connections, which is most of the cost of a run.
        Config config = new Config().setNettyThreads(2).setThreads(2);
        // Redisson does not tell a holder that its renewals fail, so one lease must outlast the work.
        config.setLockWatchdogTimeout(m.leaseMillis());
        config.useSingleServer().setAddress(m.url()).setConnectionMinimumIdleSize(2).setDnsMonitoringInterval(-1);
        mutex = Redisson.create(config).getLock("nightly");
        this.m = m;
    }

    @Override
    public void run() {
        if (mutex.tryLock()) {
            try {
                m.work();
            } finally {
                mutex.unlock();
            }
        }
    }
}
