import java.util.Comparator;
import java.util.concurrent.CountDownLatch;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import picklock.Machine;

/** A ZooKeeper lock, with and without a lost wake-up that only a preempted thread shows. */
public class Latch {
    @picklock.Options(zookeeper = true)
    public static class Lock implements picklock.Lock {
        final ZooKeeper zk;
        final String path;
        volatile CountDownLatch latch = new CountDownLatch(1);
        String node;

        public Lock(Machine m) throws Exception {
            zk = new ZooKeeper(m.servers(), m.leaseMillis(), event -> { });
            path = m.key();
            try {
                zk.create(path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            } catch (KeeperException.NodeExistsException made) { // by another client
            }
        }

        @Override
        public boolean lock(long wait, Runnable lost) throws Exception {
            String own = zk.create(path + "/n-", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL);
            for (String ahead = ahead(own); ahead != null; ahead = ahead(own)) {
                awaitDeletion(ahead);
            }
            node = own;
            return true;
        }

        private String ahead(String own) throws Exception {
            return zk.getChildren(path, false).stream().map(name -> path + "/" + name)
                    .filter(other -> other.compareTo(own) < 0).max(Comparator.naturalOrder()).orElse(null);
        }

        void awaitDeletion(String ahead) throws Exception {
            latch = new CountDownLatch(1);
            if (zk.exists(ahead, event -> latch.countDown()) != null) {
                latch.await();
            }
        }

        @Override
        public void unlock() throws Exception {
            zk.delete(node, -1);
        }
    }

    public static class Broken extends Lock {
        public Broken(Machine m) throws Exception {
            super(m);
        }

        @Override
        void awaitDeletion(String ahead) throws Exception {
            if (zk.exists(ahead, event -> latch.countDown()) != null) {
                latch = new CountDownLatch(1); // too late
                latch.await();
            }
        }
    }
}
