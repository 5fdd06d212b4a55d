package picklock.shim;

import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;

/** Services of which the JVM has one, and which machines must not share. */
public final class Services {
    private Services() {}

    /** Connection pools register here. It has none of the JVM's own beans. */
    @Hook("java/lang/management/ManagementFactory")
    public static MBeanServer getPlatformMBeanServer() {
        Node node = Scheduler.node;
        if (node.beans == null) {
            node.beans = MBeanServerFactory.newMBeanServer();
        }
        return node.beans;
    }
}
