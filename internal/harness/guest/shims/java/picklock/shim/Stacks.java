package picklock.shim;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picklock.JobMachine;

/** Tells the lock's own code from the JDK, the shim and the client libraries, and reports failures. */
final class Stacks {
    private static final StackWalker WALKER = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);
    private static final Pattern CLIENT = Pattern.compile(
            "org\\.apache\\.(zookeeper|jute|curator|commons)\\.(?!(framework\\.)?recipes)|redis\\.clients|com\\.google"
            + "|io\\.(netty|lettuce)\\.|reactor\\.|org\\.springframework\\.(?!integration)"
            + "|org\\.redisson\\.(?!Redisson\\w*(Lock|Semaphore)|renewal)");

    /** What these say is wrong with the code, like a panic in Go. Any other exception is the result of a call. */
    private static final List<Class<?>> DEFECTS = List.of(NullPointerException.class, ClassCastException.class,
            IndexOutOfBoundsException.class, ArithmeticException.class);

    private static final int MAX_CAUSES = 20; // they may form a cycle
    private static final int SHOWN_CAUSES = 3;
    private static final Map<String, Boolean> OWN = new ConcurrentHashMap<>();
    private static final Map<String, Boolean> IN_JAR = new ConcurrentHashMap<>();
    private static final Map<String, Path> FILES = new ConcurrentHashMap<>();

    /** The directory of the user's file. */
    static Path sources;

    /** Why no later run of this JVM can be trusted; null if they can. */
    private static String spoiled;

    private Stacks() {}

    private static boolean isVisible(StackTraceElement frame) {
        return frame.getModuleName() == null && frame.getLineNumber() > 0
                && !frame.getClassName().startsWith("picklock.");
    }

    private static boolean isOwn(StackTraceElement frame) {
        return isVisible(frame) && OWN.computeIfAbsent(frame.getClassName(), Stacks::isOwn);
    }

    static boolean isOwn(String className) {
        return !CLIENT.matcher(className).lookingAt();
    }

    private static Path locate(String name) {
        Path beside = sources.resolve(name);
        return Files.exists(beside) ? beside : beside.getFileName();
    }

    private static String format(StackTraceElement frame) {
        Path file = FILES.computeIfAbsent(String.valueOf(frame.getFileName()), Stacks::locate);
        String method = frame.getMethodName().replace(Statics.INITIALIZER, "<clinit>");
        return frame.getClassName() + "." + method + "\n    " + file + ":" + frame.getLineNumber() + "\n";
    }

    private static String format(StackTraceElement[] frames, Predicate<StackTraceElement> wanted) {
        return Arrays.stream(frames).filter(wanted).limit(40).map(Stacks::format).collect(Collectors.joining());
    }

    static String format(StackTraceElement[] frames) {
        return format(frames, Stacks::isVisible);
    }

    /** The lock's own frames on this stack or, in a client's own thread, those that its work comes from. */
    static String site() {
        StackTraceElement[] frames = new Throwable().getStackTrace();
        String own = format(Scheduler.node.isApplication ? fromApplication(frames) : frames, Stacks::isOwn);
        String inherited = Scheduler.running.site;
        return !own.isEmpty() ? own : inherited != null ? inherited : Scheduler.node.site;
    }

    /** Drops the frames of the jars that an application has called, unless it has no other frame. */
    private static StackTraceElement[] fromApplication(StackTraceElement[] frames) {
        StackTraceElement[] rest = Arrays.stream(frames)
                .dropWhile(frame -> !isVisible(frame)
                        || IN_JAR.computeIfAbsent(frame.getClassName(), ClassPath::hasInJar))
                .toArray(StackTraceElement[]::new);
        return rest.length > 0 ? rest : frames;
    }

    /** Whether the innermost static initializer that runs is one that the JVM runs once, for all machines. */
    static boolean initializesForAll() {
        return CallingClasses.anyInitializing() && WALKER.walk(frames -> frames
                .filter(frame -> frame.getMethodName().equals(Statics.INITIALIZER)
                        || frame.getMethodName().equals("<clinit>")
                        && !(frame.getDeclaringClass().getClassLoader() instanceof NodeLoader))
                .limit(1).anyMatch(frame -> frame.getMethodName().equals("<clinit>")));
    }

    /** An error and its causes. */
    private static List<Throwable> chain(Throwable error) {
        return Stream.iterate(error, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES).distinct().toList();
    }

    /** An error and its root cause in one line, with the place of that. */
    static String describe(Throwable error) {
        List<Throwable> chain = chain(error);
        Throwable root = chain.get(chain.size() - 1);
        return headline(error) + (root == error ? "" : ", caused by " + headline(root)) + place(root);
    }

    private static String place(Throwable error) {
        return Arrays.stream(error.getStackTrace()).filter(Stacks::isVisible).limit(1)
                .map(frame -> " (" + frame.getFileName() + ":" + frame.getLineNumber() + ")")
                .collect(Collectors.joining());
    }

    /** An error with its deepest causes. Frameworks wrap many times, and the root says most. */
    private static String withCauses(Throwable error) {
        List<Throwable> chain = chain(error);
        return error + chain.stream().skip(Math.max(1, chain.size() - SHOWN_CAUSES))
                .map(cause -> "; caused by " + headline(cause) + place(cause)).collect(Collectors.joining());
    }

    static boolean isInterrupt(Throwable error) {
        return chain(error).stream().anyMatch(InterruptedException.class::isInstance);
    }

    /** Reports the exception that has ended a call, unless the simulation has thrown it. */
    static void raised(long call, Throwable error) {
        if (chain(error).stream()
                .noneMatch(e -> e instanceof JobMachine.WorkException || e instanceof Scheduler.Killed)) {
            String stack = format(fromApplication(error.getStackTrace()));
            Scheduler.node.send("raised " + call + " " + Host.encode(withCauses(error)) + " " + Host.encode(stack));
        }
    }

    /** An interrupt is the ordinary way to end a background thread. */
    static void raisedInBackground(Throwable error) {
        if (!isInterrupt(error)) {
            raised(0, error);
        }
    }

    private static String headline(Throwable error) {
        return error.toString().lines().findFirst().orElse("");
    }

    /** Whether the shim has failed. A hook that rejects an argument in its own frame only stands for the JDK. */
    private static boolean comesFromShim(Throwable error) {
        if (error instanceof VerifyError) { // of the rewritten code
            return true;
        }
        if (!(error instanceof InternalError) && DEFECTS.stream().noneMatch(kind -> kind.isInstance(error))) {
            return false;
        }
        return Arrays.stream(error.getStackTrace()).filter(frame -> frame.getModuleName() == null).limit(2)
                .filter(frame -> frame.getClassName().startsWith("picklock.shim.")).count() == 2;
    }

    /** What to do about an error that is no fault of the lock, however it was wrapped; null for any other. */
    private static String remedy(Throwable thrown) {
        for (Throwable error : chain(thrown)) {
            if (comesFromShim(error)) {
                return headline(error) + ": picklock's shim has failed; report this, with the libraries' releases";
            } else if (error.getClass() == LinkageError.class) {
                return headline(error) + ": name the package of that class with --shared";
            } else if (error instanceof LinkageError && !(error instanceof ExceptionInInitializerError)) {
                return headline(error) + ": check --classpath";
            }
        }
        return null;
    }

    /** Ends the run if a library catches a failure of the shim. It may probe for a missing class or method. */
    static void checkCaught(Throwable error) {
        if (Scheduler.simulated() && comesFromShim(error)) {
            abort(error);
        }
    }

    static boolean isDefect(Throwable error) {
        if (error instanceof Error || remedy(error) != null) {
            return !(error instanceof Scheduler.Killed);
        }
        StackTraceElement[] frames = error.getStackTrace();
        // The JVM never raises this one. If no collection of the JDK has thrown it, the lock means it as a result.
        boolean misused = error instanceof ConcurrentModificationException && frames.length > 0 && !isVisible(frames[0]);
        return (misused || DEFECTS.stream().anyMatch(kind -> kind.isInstance(error)))
                && Arrays.stream(frames).filter(Stacks::isVisible).limit(1).allMatch(Stacks::isOwn);
    }

    /** Reports a programming error that is not known as a defect, since a client library has thrown it. */
    static void noteMisuse(Throwable error) {
        if (DEFECTS.stream().anyMatch(kind -> kind.isInstance(error))) {
            String stack = format(error.getStackTrace(), Stacks::isOwn);
            Scheduler.node.send("misused 0 " + Host.encode(withCauses(error)) + " " + Host.encode(stack));
        }
    }

    /** Ends the run with a failure of the lock's code. */
    static void abort(Throwable thrown) {
        Throwable error = thrown instanceof ExceptionInInitializerError && thrown.getCause() != null
                ? thrown.getCause() : thrown;
        String stack = Host.encode(format(error.getStackTrace()));
        String remedy = remedy(error);
        if (remedy != null) {
            Scheduler.node.send("refuse 0 " + Host.encode(remedy) + " " + stack);
        } else if (error instanceof OutOfMemoryError) { // all machines and runs share the memory
            Scheduler.node.send("refuse 0 " + Host.encode(error.toString()) + " " + stack);
        } else {
            if (thrown instanceof ExceptionInInitializerError) {
                String advice = "; correct that, or set up what the static initializer needs before it runs";
                Scheduler.node.send("unloaded 0 " + Host.encode(withCauses(error) + advice) + " " + stack);
            }
            String kind = error instanceof AssertionError ? "assertion" : "panic";
            Scheduler.node.send("abort 0 " + kind + " " + Host.encode(withCauses(error)) + " " + stack);
        }
    }

    /** Ends the run, whether or not the lock catches the returned error. */
    static Error stop(String action, String message) {
        String stack = format(new Throwable().getStackTrace());
        Scheduler.node.send(action + " " + Host.encode(message) + " " + Host.encode(stack));
        return new Scheduler.Killed();
    }

    static Error refuse(String message) {
        return stop("refuse 0", message);
    }

    /** Refuses this run and all later ones. */
    static Error spoil(String message) {
        spoiled = message;
        return Scheduler.simulated() ? refuse(message) : new Scheduler.Killed();
    }

    static void checkNotSpoiled() {
        if (spoiled != null) {
            throw refuse(spoiled);
        }
    }
}
