import picklock.Machine;
import picklock.Options;

/** Curator's read-write lock, whose writer may take the read lock and keep only that. */
@Options(zookeeper = true, readWrite = true, downgrades = true)
public class Downgrading extends Curator.ReadWrite {
    public Downgrading(Machine m) {
        super(m);
    }
}
