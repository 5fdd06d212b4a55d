package programs;

import java.util.concurrent.Callable;
import java.util.function.LongSupplier;

/** Bytecode whose offsets a patch moves. */
public class Language {
    static int counter;
    static double größe = 1.5;

    /** A value, or the types of an exception and its cause. */
    public interface Result {
        static String of(Callable<?> action) {
            try {
                return String.valueOf(action.call());
            } catch (NoClassDefFoundError e) { // its cause depends on the JDK's update
                return "undefined";
            } catch (Throwable e) {
                return e.getClass() + (e.getCause() == null ? "" : " from " + e.getCause().getClass());
            }
        }
    }

    record Pair(int left, String right) {}

    static synchronized int fails() { throw new IllegalStateException(); }

    public static Object switches() {
        StringBuilder text = new StringBuilder();
        for (counter = -2; counter < 5; counter++) {
            text.append(switch (counter) { case -1 -> größe; case 0 -> counter; case 1, 2 -> 7; default -> -counter; });
            text.append(switch (counter * 1000) { case -2000 -> counter; case 4000 -> größe; default -> 0; });
        }
        return text;
    }

    public static synchronized Object loopAtTheStart() {
        while (counter < 9) {
            counter++;
        }
        int wide = counter;
        wide += 1000;
        return new Pair(wide, "\0é".length() + "");
    }

    public static Object monitorAfterException() { return Result.of(Language::fails) + Thread.holdsLock(Language.class); }
    public static Object lineNumber() { counter++; return new Throwable().getStackTrace()[0].getLineNumber(); }
    public static void notifyWithoutMonitor() { new Object().notify(); }

    public static Object finallyBlock() {
        try {
            synchronized (Pair.class) {
                return fails();
            }
        } catch (IllegalStateException | Error e) {
            return Thread.holdsLock(Pair.class);
        } finally {
            counter = 0;
        }
    }

    public static Object nullVariable() {
        String missing = counter > 99 ? "" : null;
        try {
            return missing.length();
        } catch (NullPointerException e) {
            return e.getMessage();
        }
    }

    public static Object clockByReference() {
        LongSupplier clock = System::currentTimeMillis;
        return Math.abs(clock.getAsLong() - java.time.Instant.now().toEpochMilli()) < 3_600_000;
    }
}
