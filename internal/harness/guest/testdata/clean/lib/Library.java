package lib;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Stands for a client library, with the kinds of global state that published ones have. */
public class Library {
    public static final List<String> LOG = new ArrayList<>();
    public static final String ID = UUID.randomUUID().toString();
    public static long count;

    /** Uses a type of another package. */
    public interface Api {
        List<String> IN_INTERFACE = new ArrayList<>();

        void use(dep.Thing thing);
    }

    /** A singleton with state. */
    public enum Mode {
        ONLY;

        public int uses;
    }

    /** The JDK caches its values. */
    @Retention(RetentionPolicy.RUNTIME)
    public @interface Marked {
        Mode value();
    }

    /** Keeps the address of its machine, as Curator does. */
    @Marked(Mode.ONLY)
    public static class Local {
        public static final String ADDRESS = address();

        private static String address() {
            try {
                return InetAddress.getLocalHost().getHostAddress();
            } catch (UnknownHostException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** Has no field, but its initializer has an effect. */
    public static class Driver {
        static {
            LOG.add("driver");
        }
    }

    /** The same, for a subclass. */
    public static class Pooled extends Driver {
        static {
            LOG.add("pooled");
        }
    }

    /** Waits in its initializer. */
    public static class Slow {
        public static final String STATE;

        static {
            try {
                Thread.sleep(100);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            STATE = "ready";
        }
    }

    /** Fails in its initializer. */
    public static class Broken {
        public static final int NUMBER = Integer.parseInt("x");
    }
}
