package picklock.shim;

import java.lang.reflect.Field;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;

/** Services of which the JVM or a shared library has one, and which machines must not share. */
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

    /** Logs at once. The thread of logback's AsyncAppender ends with the machine that started it. */
    @Hook(value = "ch/qos/logback/core/AsyncAppenderBase", receiver = true)
    public static void put(Object appender, Object event) throws ReflectiveOperationException {
        Class<?> base = appender.getClass().getClassLoader().loadClass("ch.qos.logback.core.AsyncAppenderBase");
        Field attached = base.getDeclaredField("aai");
        attached.setAccessible(true);
        attached.getType().getMethod("appendLoopOnAppenders", Object.class).invoke(attached.get(appender), event);
    }
}
