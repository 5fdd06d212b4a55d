import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.util.concurrent.Semaphore;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import picklock.Machine;
import picklock.Options;

/** A lock on the plain ZooKeeper client: one ephemeral node, in a session that lasts as long as the hold. */
@Options(zookeeper = true, renews = true)
public class SessionLock implements picklock.Lock {
    private final Machine m;
    private ZooKeeper session;
    private volatile boolean claiming; // from the request for the node on, since its reply can be the last one

    public SessionLock(Machine m) {
        this.m = m;
    }

    @Override
    public boolean lock(long wait, Runnable lost) throws Exception {
        Semaphore events = new Semaphore(0);
        claiming = false;
        session = new ZooKeeper(m.servers(), m.leaseMillis(), event -> {
            // The client disconnects after two thirds of the timeout, so before the session can expire.
            if (claiming && (event.getState() == KeeperState.Disconnected || event.getState() == KeeperState.Expired)) {
                lost.run();
            }
            events.release();
        });
        boolean acquired = false;
        try {
            acquired = compete(events, System.nanoTime() + wait * 1_000_000);
            return acquired;
        } finally {
            if (!acquired) {
                session.close(); // also removes a node whose reply was lost
            }
        }
    }

    private boolean compete(Semaphore events, long deadline) throws KeeperException, InterruptedException {
        while (events.tryAcquire(deadline - System.nanoTime(), NANOSECONDS)) {
            try {
                claiming = true;
                session.create(m.key(), new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
                return true;
            } catch (KeeperException.NodeExistsException e) {
                claiming = false;
                if (session.exists(m.key(), true) == null) {
                    events.release();
                }
            }
        }
        return false;
    }

    @Override
    public boolean tellsLoss() {
        return true;
    }

    @Override
    public void unlock() throws InterruptedException {
        session.close();
    }
}
