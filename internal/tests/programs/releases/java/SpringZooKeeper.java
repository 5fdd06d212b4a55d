import java.util.concurrent.TimeUnit;
import org.springframework.integration.zookeeper.lock.ZookeeperLockRegistry;
import picklock.Lock;
import picklock.Machine;
import picklock.Options;

/** A lock of Spring Integration's ZookeeperLockRegistry. */
@Options(zookeeper = true)
public class SpringZooKeeper implements Lock {
    private static ZookeeperLockRegistry registry; // one for each machine, like every static field

    private final java.util.concurrent.locks.Lock mutex;

    public SpringZooKeeper(Machine m) {
        synchronized (SpringZooKeeper.class) {
            if (registry == null) {
                registry = new ZookeeperLockRegistry(Curator.connect(m), "/locks");
            }
        }
        mutex = registry.obtain(m.key().substring(1));
    }

    @Override
    public boolean lock(long wait, Runnable lost) throws InterruptedException {
        return mutex.tryLock(wait, TimeUnit.MILLISECONDS);
    }

    @Override
    public void unlock() {
        mutex.unlock();
    }
}
