import java.io.File;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Has the JVM verify every patched class of the jars whose names contain the key, and prints how many passed. */
public class Verifier implements picklock.Lock {
    private final picklock.Machine m;

    public Verifier(picklock.Machine m) { this.m = m; }

    @Override
    public boolean lock(long wait, Runnable lost) throws Exception {
        long verified = 0;
        for (String path : System.getProperty("java.class.path").split(":")) {
            if (m.name().equals("c1") && new File(path).getName().contains(m.key())) {
                try (ZipFile jar = new ZipFile(path)) {
                    verified += jar.stream().map(ZipEntry::getName).filter(Verifier::verifies).count();
                }
                Thread.sleep(1); // a step for each jar
            }
        }
        System.out.println(verified);
        return true;
    }

    private static boolean verifies(String file) {
        try {
            String name = file.replaceFirst("\\.class$", "").replace('/', '.');
            Class.forName(name, false, ClassLoader.getSystemClassLoader()).getDeclaredConstructors(); // links it
            return true;
        } catch (ClassNotFoundException | NoClassDefFoundError optionalOrNoClass) {
            return false;
        }
    }

    @Override
    public void unlock() {}
}
