package picklock.shim;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picklock.Job;
import picklock.JobMachine;
import picklock.Known;
import picklock.Leader;
import picklock.Lock;
import picklock.Machine;
import picklock.Options;
import picklock.Queries;

/** Finds the locks, jobs and leader loops of the user's file: its class and the classes nested in it. */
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
                if (kindOf(c) != null && !Modifier.isAbstract(c.getModifiers()) && !c.isAnonymousClass()) {
                    describe(c);
                }
            }
            listSources();
        } catch (ReflectiveOperationException | IOException e) {
            throw Stacks.refuse(e.toString());
        }
        if (BINARY_NAMES.isEmpty()) {
            throw Stacks.refuse("no class in it implements picklock.Lock, Job or Leader; "
                    + "\"picklock init java\" writes a lock, and with --job a job");
        }
        Host.send("described 0");
    }

    /** The action that declares a class; null if it is nothing to test. */
    private static String kindOf(Class<?> c) {
        return Lock.class.isAssignableFrom(c) ? "lock" : Leader.class.isAssignableFrom(c) ? "leader"
                : Job.class.isAssignableFrom(c) ? "job" : null;
    }

    /** What a class is given when it is constructed. */
    private static Class<?> machineOf(Class<?> c) {
        return Lock.class.isAssignableFrom(c) ? Machine.class : JobMachine.class;
    }

    /** Null if it has none that takes its machine. */
    static Constructor<?> constructor(Class<?> c) {
        return Stream.of(c.getConstructors()).filter(made -> made.getParameterCount() == 1)
                .filter(made -> List.of(Machine.class, machineOf(c)).contains(made.getParameterTypes()[0]))
                .max(Comparator.comparing(made -> made.getParameterTypes()[0] != Machine.class)).orElse(null);
    }

    static boolean overridesStop(Leader leader) {
        try {
            return leader.getClass().getMethod("stop").getDeclaringClass() != Leader.class;
        } catch (NoSuchMethodException e) {
            throw new AssertionError(e);
        }
    }

    private static void describe(Class<?> c) throws ReflectiveOperationException {
        if (!Modifier.isPublic(c.getModifiers()) || constructor(c) == null) {
            throw Stacks.refuse(c.getSimpleName() + " must be public, with a public constructor that takes a "
                    + machineOf(c).getSimpleName());
        }
        BINARY_NAMES.put(c.getSimpleName(), c.getName());
        Host.send(kindOf(c) + " 0 " + Host.encode(c.getSimpleName()));
        Options options = c.getAnnotation(Options.class);
        for (Method option : Options.class.getDeclaredMethods()) {
            if (options != null && !Objects.deepEquals(option.invoke(options), option.getDefaultValue())) {
                Object value = option.invoke(options);
                String text = value instanceof Known[] known ? json(known)
                        : option.getName().equals("calls") ? json(Handlers.calls(c))
                        : value instanceof String[] texts ? json(texts) : value.toString();
                Host.send("declare 0 " + Host.encode(option.getName()) + " " + Host.encode(text));
            }
        }
        if (kindOf(c).equals("job")) {
            Handlers.declare(c);
        }
    }

    private static String json(List<String[]> lists) {
        return lists.stream().map(Declarations::json).collect(Collectors.joining(",", "[", "]"));
    }

    private static String json(Known[] known) {
        StringJoiner list = new StringJoiner(",", "[", "]");
        for (Known k : known) {
            list.add("{\"name\":" + json(k.name()) + ",\"seeds\":" + k.seeds() + ",\"reason\":" + json(k.reason())
                    + ",\"signatures\":" + json(k.signatures()) + ",\"needs\":" + json(k.needs()) + "}");
        }
        return list.toString();
    }

    private static String json(String[] texts) {
        return Stream.of(texts).map(Declarations::json).collect(Collectors.joining(",", "[", "]"));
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
