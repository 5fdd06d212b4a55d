package picklock.shim;

import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Stream;
import picklock.Known;
import picklock.Lock;
import picklock.Machine;
import picklock.Options;
import picklock.Queries;

/** Finds the locks of the user's file: its class and the classes nested in it. */
final class Declarations {
    private static final Map<String, String> BINARY_NAMES = new HashMap<>();

    private Declarations() {}

    /** The running machine's copy of a lock's class. */
    static Class<?> load(String name) throws ClassNotFoundException {
        return Scheduler.node.loader.loadClass(BINARY_NAMES.get(name));
    }

    /** The methods of Lock and Queries that a class implements. */
    static String methods(Class<?> c) throws NoSuchMethodException {
        StringJoiner names = new StringJoiner(" ");
        for (Class<?> of : List.of(Lock.class, Queries.class)) {
            for (Method method : of.isAssignableFrom(c) ? of.getMethods() : new Method[0]) {
                if (c.getMethod(method.getName(), method.getParameterTypes()).getDeclaringClass() != of) {
                    names.add(method.getName().toLowerCase(Locale.ROOT));
                }
            }
        }
        return names.toString();
    }

    static void describe(String mainClass) {
        try {
            Class<?>[] classes = Scheduler.node.loader.loadClass(mainClass).getNestMembers();
            Arrays.sort(classes, Comparator.comparing(Class::getName));
            for (Class<?> c : classes) {
                if (Lock.class.isAssignableFrom(c) && !Modifier.isAbstract(c.getModifiers()) && !c.isAnonymousClass()) {
                    describe(c);
                }
            }
            listSources();
        } catch (ReflectiveOperationException | IOException e) {
            throw Stacks.refuse(e.toString());
        }
        if (BINARY_NAMES.isEmpty()) {
            throw Stacks.refuse("no class in it implements picklock.Lock; \"picklock init java\" writes one");
        }
        Host.send("described 0");
    }

    private static void describe(Class<?> c) throws ReflectiveOperationException {
        Class<?>[] wanted = {Machine.class};
        if (!Modifier.isPublic(c.getModifiers())
                || Stream.of(c.getConstructors()).noneMatch(made -> Arrays.equals(made.getParameterTypes(), wanted))) {
            throw Stacks.refuse(c.getSimpleName() + " must be public, with a public constructor that takes a Machine");
        }
        BINARY_NAMES.put(c.getSimpleName(), c.getName());
        Host.send("lock 0 " + Host.encode(c.getSimpleName()));
        Options options = c.getAnnotation(Options.class);
        for (Method option : Options.class.getDeclaredMethods()) {
            if (options != null && !option.invoke(options).equals(option.getDefaultValue())) {
                Object value = option.invoke(options);
                String text = value instanceof Known[] known ? json(known) : value.toString();
                Host.send("declare 0 " + Host.encode(option.getName()) + " " + Host.encode(text));
            }
        }
    }

    private static String json(Known[] known) {
        StringJoiner list = new StringJoiner(",", "[", "]");
        for (Known k : known) {
            list.add("{\"name\":" + json(k.name()) + ",\"seeds\":" + k.seeds() + ",\"reason\":" + json(k.reason())
                    + ",\"signatures\":" + json(k.signatures()) + "}");
        }
        return list.toString();
    }

    private static String json(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        text.chars().forEach(c -> quoted.append("\\u").append(Integer.toHexString(0x10000 | c), 1, 5));
        return quoted.append('"').toString();
    }

    private static void listSources() throws IOException {
        for (Path entry : ClassPath.entries()) {
            ClassPath.files(entry).forEach(file -> Host.send("source 0 " + Host.encode(file.toString())));
        }
    }
}
