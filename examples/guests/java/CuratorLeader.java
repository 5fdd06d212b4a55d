import java.util.concurrent.CountDownLatch;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderSelector;
import org.apache.curator.framework.recipes.leader.LeaderSelectorListenerAdapter;
import org.apache.curator.retry.ExponentialBackoffRetry;
import picklock.JobMachine;
import picklock.Leader;
import picklock.Options;

/** Curator's LeaderSelector. It interrupts the leader if the connection is suspended, and then queues it again. */
@Options(zookeeper = true, lease = 4000, within = 12_000)
public class CuratorLeader extends LeaderSelectorListenerAdapter implements Leader {
    private final JobMachine m;
    private final CountDownLatch stopped = new CountDownLatch(1);

    public CuratorLeader(JobMachine m) {
        this.m = m;
    }

    @Override
    public void run() throws InterruptedException {
        var retries = new ExponentialBackoffRetry(100, 3);
        try (var client = CuratorFrameworkFactory.newClient(m.url(), m.leaseMillis(), m.leaseMillis(), retries);
                var selector = new LeaderSelector(client, "/leader", this)) {
            client.start();
            selector.autoRequeue();
            selector.start();
            stopped.await();
        }
    }

    @Override
    public void takeLeadership(CuratorFramework client) throws InterruptedException {
        while (stopped.getCount() > 0) {
            m.duty();
            Thread.sleep(500);
        }
    }

    @Override
    public void stop() {
        stopped.countDown();
    }
}
