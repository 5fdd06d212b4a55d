import java.io.File;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;

/** Writes a snapshot whose nodes have almost used up their sequence numbers. Usage: DATA_DIR PATH... */
class CounterEnd {
    public static void main(String[] args) throws Exception {
        DataTree tree = new DataTree();
        for (int i = 1; i < args.length; i++) {
            tree.createNode(args[i], null, ZooDefs.Ids.OPEN_ACL_UNSAFE, 0, -1, i, 0);
            tree.setCversionPzxid(args[i], Integer.MAX_VALUE - 5, i);
            tree.lastProcessedZxid = i;
        }
        File directory = new File(args[0]);
        new FileTxnSnapLog(directory, directory).save(tree, new ConcurrentHashMap<>(), true);
        System.exit(0);
    }
}
