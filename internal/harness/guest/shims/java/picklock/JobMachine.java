package picklock;

import java.util.concurrent.atomic.AtomicBoolean;

/** The simulated machine of a {@link Job} or a {@link Leader}, with the stand-ins for the application's work. */
public interface JobMachine extends Machine {
    /** How the work fails. */
    final class WorkException extends RuntimeException {
        private static final long serialVersionUID = 1;

        public WorkException() {
            super("the work has failed");
        }
    }

    /** The work that the lock protects. It takes a time that picklock chooses, and may throw a WorkException. */
    default void work() {
        work(new AtomicBoolean());
    }

    /** Work that returns early once {@code stop} is true. */
    void work(AtomicBoolean stop);

    /** Work that an interrupt ends. */
    void workInterruptibly() throws InterruptedException;

    /** The stand-in for a job's database. */
    default Store store() {
        throw new UnsupportedOperationException("only a simulated machine has a store");
    }

    /** Declares, in the constructor, which keys or nodes are the lock. In a pattern, * matches any text. */
    default void lockKeys(String... patterns) {}

    /** One step that only the leader may take. It takes no time. */
    void duty();
}
