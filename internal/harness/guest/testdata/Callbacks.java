import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/** A lock on the asynchronous API whose threads share a session, and whose release sends its request from a callback. */
public class Callbacks {
    static ZooKeeper shared;

    static synchronized ZooKeeper session(picklock.Machine m) throws Exception {
        if (shared == null) {
            shared = new ZooKeeper(m.servers(), m.leaseMillis(), event -> {});
        }
        return shared;
    }

    @picklock.Options(zookeeper = true)
    public static class Lock implements picklock.Lock {
        final picklock.Machine m;

        public Lock(picklock.Machine m) {
            this.m = m;
        }

        public boolean lock(long wait, Runnable lost) throws Exception {
            while (true) {
                CompletableFuture<Integer> done = new CompletableFuture<>();
                session(m).create(m.key(), new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL,
                        (code, path, context, name) -> done.complete(code), null);
                if (done.join() == 0) {
                    return true;
                }
                Thread.sleep(100);
            }
        }

        public void unlock() {
            CompletableFuture<Integer> done = new CompletableFuture<>();
            shared.exists(m.key(), false, (found, path, context, stat) ->
                    shared.delete(path, -1, (code, deleted, unused) -> done.complete(code), null), null);
            done.join();
        }
    }
}
