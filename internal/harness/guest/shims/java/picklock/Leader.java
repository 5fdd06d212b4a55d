package picklock;

/**
 * A loop that campaigns for leadership and does its duty while it leads. The class needs a public constructor that takes
 * a {@link JobMachine}, and the {@link Options} {@code lease} and {@code within}. Each process constructs one object.
 */
public interface Leader {
    /** Runs until it is stopped. There must be no duty after it has returned. */
    void run() throws Exception;

    /** Is called on another thread to end {@link #run}. Unless it is overridden, the thread of that is interrupted. */
    default void stop() throws Exception {
        throw new UnsupportedOperationException();
    }
}
