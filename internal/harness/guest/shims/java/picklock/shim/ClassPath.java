package picklock.shim;

import static java.util.stream.Collectors.groupingBy;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picklock.shim.classfile.ClassFile;
import picklock.shim.classfile.ConstantPool;

/**
 * Decides which classes are shared, that is, loaded once for all machines: those of jars, those of the packages of
 * --shared, and all that these link with. Each machine loads the others itself. All names are internal ones.
 */
final class ClassPath {
    /** The classes of a jar that have preemption points. Others would use up the numbers of a fault's sites. */
    private static final Pattern LOCK = Pattern.compile("(?<![bcBC])lock|Lock|[Mm]utex|[Ss]emaphore");
    private static final List<String> LOCK_PARTS = List.of("org/redisson/renewal/", "org/redisson/pubsub/LockPubSub");
    private static final Pattern IN_DESCRIPTOR = Pattern.compile("L([^;<]+)[;<]");
    private static final Set<String> JDK_PACKAGES = ModuleLayer.boot().modules().stream()
            .flatMap(module -> module.getPackages().stream()).map(name -> name.replace('.', '/') + "/")
            .collect(Collectors.toSet());

    /** Only finds files. The system class loader would first search every module of the JDK. */
    private static final URLClassLoader FILES =
            new URLClassLoader(entries().stream().map(ClassPath::urlOf).toArray(URL[]::new), null);

    private static final List<String> NAMED = new ArrayList<>();
    private static final Set<String> SHARED_IN_DIRECTORIES = new HashSet<>();

    private ClassPath() {}

    /** The classes and jars of an entry of the class path. */
    static List<Path> files(Path entry) throws IOException {
        try (Stream<Path> files = Files.exists(entry) ? Files.walk(entry) : Stream.empty()) {
            return files.filter(file -> file.toString().endsWith(".class") || file.toString().endsWith(".jar"))
                    .toList();
        }
    }

    static List<Path> entries() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator)).map(Path::of).toList();
    }

    /** Follows links, as the JVM does: a jar's manifest names further jars beside the real file. */
    private static URL urlOf(Path entry) {
        try {
            return entry.toFile().getCanonicalFile().toURI().toURL();
        } catch (IOException e) {
            throw new IllegalArgumentException(entry.toString(), e);
        }
    }

    /** Finds the classes of directories that must be shared. It is called before any of them is loaded. */
    static void share(List<String> packages) throws IOException {
        packages.forEach(name -> NAMED.add(name.replace('.', '/') + "/"));
        Map<String, Path> files = new HashMap<>();
        for (Path entry : entries()) {
            for (Path file : Files.isDirectory(entry) ? files(entry) : List.<Path>of()) {
                files.putIfAbsent(entry.relativize(file).toString().replaceFirst("\\.class$", ""), file);
            }
        }
        Queue<String> pending = new ArrayDeque<>();
        // A package cannot span two loaders, so it is shared as a whole.
        Map<String, List<String>> byPackage = files.keySet().stream().collect(groupingBy(ClassPath::packageOf));
        for (String directory : byPackage.keySet()) {
            if (!directory.isEmpty() && isInJar(directory) || Rewriter.hasPrefix(directory, NAMED)) {
                pending.addAll(byPackage.get(directory));
            }
        }
        while (!pending.isEmpty()) {
            String name = pending.remove();
            if (files.containsKey(name) && SHARED_IN_DIRECTORIES.add(name)) {
                pending.addAll(mentioned(Files.readAllBytes(files.get(name))));
                pending.addAll(byPackage.getOrDefault(packageOf(name), List.of()));
                byPackage.remove(packageOf(name));
            }
        }
    }

    static String packageOf(String name) {
        return name.substring(0, name.lastIndexOf('/') + 1);
    }

    private static boolean isInJar(String directory) throws IOException {
        return Collections.list(ClassLoader.getSystemResources(directory)).stream().anyMatch(ClassPath::isInJar);
    }

    private static boolean isInJar(URL source) {
        return source.getProtocol().equals("jar");
    }

    /** All that may be the name of a class among the constants of a class file. */
    private static List<String> mentioned(byte[] code) {
        List<String> names = new ArrayList<>();
        ConstantPool pool = new ClassFile(code).pool;
        for (int index : pool.indexesOf(ConstantPool.UTF8)) {
            names.add(pool.text(index));
            for (Matcher type = IN_DESCRIPTOR.matcher(pool.text(index)); type.find();) {
                names.add(type.group(1));
            }
        }
        return names;
    }

    /** The file of a class; null if it is missing, or is part of the JDK or the shim. */
    static URL find(String name) {
        if (name.startsWith("picklock/") || JDK_PACKAGES.contains(packageOf(name))) {
            return null;
        }
        return FILES.findResource(name + ".class");
    }

    /** Null if the source is null or unreadable. The JVM reports that if the class is needed. */
    static ClassFile read(URL source) {
        try (InputStream in = source == null ? null : source.openStream()) {
            return in == null ? null : new ClassFile(in.readAllBytes());
        } catch (IOException | IllegalArgumentException unreadable) {
            return null;
        }
    }

    /** Takes the name of a class with dots. */
    static boolean hasInJar(String className) {
        URL source = find(className.replace('.', '/'));
        return source != null && isInJar(source);
    }

    static boolean isShared(String name, URL source) {
        return isInJar(source) || SHARED_IN_DIRECTORIES.contains(name);
    }

    /** Whether a shared class is part of the lock itself, and so has preemption points. */
    static boolean isPreemptible(String name) {
        boolean mayBeLock = SHARED_IN_DIRECTORIES.contains(name) || LOCK.matcher(name).find();
        return Rewriter.hasPrefix(name, LOCK_PARTS)
                || mayBeLock && !Rewriter.hasPrefix(name, NAMED) && Stacks.isOwn(name.replace('/', '.'));
    }
}
