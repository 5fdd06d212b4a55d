import java.io.IOException;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ConnectStringParser;
import picklock.Job;
import picklock.JobMachine;
import picklock.Options;

/** A job on ZooKeeper that keeps its client between calls. */
@Options(zookeeper = true, lease = 10_000, longest = 1000)
public class Unprovoked implements Job {
    final JobMachine m;
    ZooKeeper client;
    String standby = "standby:2181";
    boolean replacesClient = true;

    public Unprovoked(JobMachine m) {
        this.m = m;
    }

    void noteRefusal() {
        new ConnectStringParser(standby).getChrootPath();
    }

    @Override
    public void run() throws IOException, InterruptedException, KeeperException {
        if (client == null) {
            client = new ZooKeeper(m.servers(), 10_000, event -> { });
        }
        try {
            client.create("/report", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            try {
                m.work();
            } finally {
                client.delete("/report", -1);
            }
        } catch (KeeperException.NodeExistsException taken) {
            noteRefusal();
        } catch (KeeperException failure) {
            if (replacesClient) {
                client.close();
                client = null;
            }
            throw failure;
        }
    }

    @Options(zookeeper = true, lease = 10_000, longest = 1000)
    public static class Misuses extends Unprovoked {
        public Misuses(JobMachine m) {
            super(m);
            standby = null;
        }
    }

    @Options(zookeeper = true, lease = 10_000, longest = 1000)
    public static class KeepsClient extends Unprovoked {
        public KeepsClient(JobMachine m) {
            super(m);
            replacesClient = false;
        }
    }
}
