package picklock.shim;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** Gives a machine its own copy of the lock's classes, and so its own static fields. */
final class NodeLoader extends ClassLoader {
    /** The packages that are loaded once for all machines: the client libraries and what they depend on. */
    static final List<String> SHARED = new ArrayList<>(List.of("java", "picklock", "org.apache.zookeeper",
            "org.apache.jute", "org.apache.curator", "com.google.common", "io.netty", "org.slf4j", "ch.qos.logback",
            "org.apache.log4j", "org.apache.logging", "redis.clients", "org.apache.commons.pool2", "com.google.gson",
            "org.json", "io.lettuce", "reactor", "org.reactivestreams", "org.redisson", "com.esotericsoftware",
            "org.objenesis", "org.springframework", "org.apache.commons.logging", "io.micrometer"));

    /** The classes of a jar that have preemption points. Others would use up the numbers of a fault's sites. */
    private static final Pattern LOCK = Pattern.compile("(?<![bcBC])lock|Lock|[Mm]utex|[Ss]emaphore");

    private static final byte[] NOT_PRIVATE = {};
    private static final Map<String, byte[]> REWRITTEN = new ConcurrentHashMap<>();

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        Class<?> loaded = findLoadedClass(name);
        if (loaded != null) {
            return loaded;
        }
        byte[] code = REWRITTEN.get(name);
        if (code == null) {
            code = read(name);
            REWRITTEN.put(name, code);
        }
        return code == NOT_PRIVATE ? getParent().loadClass(name) : defineClass(name, code, 0, code.length);
    }

    private byte[] read(String name) throws ClassNotFoundException {
        String file = name.replace('.', '/') + ".class";
        if (SHARED.stream().anyMatch(prefix -> name.startsWith(prefix + "."))
                || getPlatformClassLoader().getResource(file) != null) {
            return NOT_PRIVATE;
        }
        URL source = getResource(file);
        if (source == null) {
            return NOT_PRIVATE;
        }
        try (InputStream in = source.openStream()) {
            boolean preemptible = source.getProtocol().equals("file") || LOCK.matcher(name).find();
            return Rewriter.rewrite(in.readAllBytes(), true, preemptible);
        } catch (IOException | IllegalArgumentException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
