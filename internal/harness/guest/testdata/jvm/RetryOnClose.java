import org.apache.zookeeper.*;

/** While the client closes, the callback retries without a pause, until another thread has ended the session. */
@picklock.Options(zookeeper = true, lease = 9000, within = 27_000, restarts = 1000)
public class RetryOnClose implements picklock.Leader {
    final picklock.JobMachine m;

    public RetryOnClose(picklock.JobMachine m) { this.m = m; }

    static void claim(ZooKeeper zk) {
        zk.create("/chief", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL, (code, path, context, name) -> {
            if (code == KeeperException.Code.CONNECTIONLOSS.intValue()) claim(zk);
        }, null);
    }

    static void lead(String servers, Runnable duty) throws Exception {
        var zk = new ZooKeeper(servers, 9000, event -> {});
        Watcher again = event -> { if (event.getType() == Watcher.Event.EventType.NodeDeleted) claim(zk); };
        try {
            for (;; Thread.sleep(2000)) {
                var node = zk.exists("/chief", again);
                if (node == null) claim(zk);
                else if (node.getEphemeralOwner() == zk.getSessionId()) duty.run();
            }
        } finally {
            zk.close();
        }
    }

    public void run() throws Exception { lead(m.servers(), m::duty); }
}
