package picklock.shim;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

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

    private static final Map<String, Boolean> OWN = new ConcurrentHashMap<>();
    private static final Map<String, Path> FILES = new ConcurrentHashMap<>();

    /** The directory of the user's file. */
    static Path sources;

    private Stacks() {}

    private static boolean isVisible(StackTraceElement frame) {
        return frame.getModuleName() == null && frame.getLineNumber() > 0
                && !frame.getClassName().startsWith("picklock.");
    }

    private static boolean isOwn(StackTraceElement frame) {
        return isVisible(frame) && OWN.computeIfAbsent(frame.getClassName(), name -> !CLIENT.matcher(name).lookingAt());
    }

    private static Path locate(String name) {
        Path beside = sources.resolve(name);
        return Files.exists(beside) ? beside : beside.getFileName();
    }

    private static String format(StackTraceElement frame) {
        Path file = FILES.computeIfAbsent(String.valueOf(frame.getFileName()), Stacks::locate);
        return frame.getClassName() + "." + frame.getMethodName() + "\n    " + file + ":" + frame.getLineNumber() + "\n";
    }

    private static String format(StackTraceElement[] frames, Predicate<StackTraceElement> wanted) {
        return Arrays.stream(frames).filter(wanted).limit(40).map(Stacks::format).collect(Collectors.joining());
    }

    static String format(StackTraceElement[] frames) {
        return format(frames, Stacks::isVisible);
    }

    /** The lock's own frames on this stack or, in a client's own thread, those that its work comes from. */
    static String site() {
        String own = format(new Throwable().getStackTrace(), Stacks::isOwn);
        String inherited = Scheduler.running.site;
        return !own.isEmpty() ? own : inherited != null ? inherited : Scheduler.node.site;
    }

    static boolean initializesSharedClass() {
        return WALKER.walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("<clinit>")
                && !(frame.getDeclaringClass().getClassLoader() instanceof NodeLoader)));
    }

    static boolean isDefect(Throwable error) {
        if (error instanceof Error) {
            return !(error instanceof Scheduler.Killed);
        }
        StackTraceElement[] frames = error.getStackTrace();
        // The JVM never raises this one. If no collection of the JDK has thrown it, the lock means it as a result.
        boolean misused = error instanceof ConcurrentModificationException && frames.length > 0 && !isVisible(frames[0]);
        return (misused || DEFECTS.stream().anyMatch(kind -> kind.isInstance(error)))
                && Arrays.stream(frames).filter(Stacks::isVisible).limit(1).allMatch(Stacks::isOwn);
    }

    /** Ends the run with a failure of the lock's code. */
    static void abort(Throwable thrown) {
        Throwable error = thrown instanceof ExceptionInInitializerError ? thrown.getCause() : thrown;
        String stack = Host.encode(format(error.getStackTrace()));
        if (error instanceof LinkageError) {
            String headline = error.toString().lines().findFirst().orElseThrow();
            String advice = error instanceof VerifyError || error.getClass() == LinkageError.class
                    ? ": --shared must also name the packages that a shared package depends on" : ": check --classpath";
            Scheduler.node.send("refuse 0 " + Host.encode(headline + advice) + " " + stack);
        } else if (error instanceof OutOfMemoryError) { // all machines and runs share the memory
            Scheduler.node.send("refuse 0 " + Host.encode(error.toString()) + " " + stack);
        } else {
            String kind = error instanceof AssertionError ? "assertion" : "panic";
            Scheduler.node.send("abort 0 " + kind + " " + Host.encode(error.toString()) + " " + stack);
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
}
