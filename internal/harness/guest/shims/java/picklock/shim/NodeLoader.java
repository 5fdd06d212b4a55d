package picklock.shim;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.security.CodeSigner;
import java.security.CodeSource;
import java.security.ProtectionDomain;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Gives a machine its own copy of the classes that the {@link ClassPath} does not share. */
final class NodeLoader extends ClassLoader {
    private static final byte[] NOT_PRIVATE = {};
    private static final Map<String, byte[]> REWRITTEN = new ConcurrentHashMap<>();

    /** One for all machines: the JVM keeps domains in a table by identity hash, where all would collide. */
    private static final ProtectionDomain DOMAIN =
            new ProtectionDomain(new CodeSource(null, (CodeSigner[]) null), null, getSystemClassLoader(), null);

    final int number;

    NodeLoader(int number) {
        this.number = number;
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        Class<?> loaded = findLoadedClass(name);
        if (loaded != null) {
            return loaded;
        }
        byte[] code = REWRITTEN.get(name);
        if (code == null) {
            code = read(name.replace('.', '/'));
            REWRITTEN.put(name, code);
        }
        return code == NOT_PRIVATE ? getParent().loadClass(name) : defineClass(name, code, 0, code.length, DOMAIN);
    }

    private static byte[] read(String name) throws ClassNotFoundException {
        URL source = ClassPath.find(name);
        if (source == null || ClassPath.isShared(name, source)) {
            return NOT_PRIVATE;
        }
        try (InputStream in = source.openStream()) {
            return Rewriter.rewrite(in.readAllBytes(), true, true);
        } catch (RuntimeException e) { // it is too large, or damaged
            throw Stacks.refuse("picklock cannot instrument " + name + ": " + e);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
