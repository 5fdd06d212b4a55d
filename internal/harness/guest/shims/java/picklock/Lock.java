package picklock;

/**
 * A lock to test. The class needs a public constructor that takes a {@link Machine}. Each simulated thread constructs
 * one object and makes all calls to it; with {@link Options#sharedHandle}, other threads may call it too. An exception
 * is the error result of a call; an interrupt cancels the call.
 */
public interface Lock {
    /** Waits at most {@code wait} milliseconds and reports whether it acquired. {@code lost} ends that hold. */
    boolean lock(long wait, Runnable lost) throws Exception;

    void unlock() throws Exception;

    /** Whether the lock runs {@code lost} when a hold is gone. */
    default boolean tellsLoss() {
        return false;
    }

    /** Makes one attempt. This and the following methods are called only if they are overridden. */
    default boolean tryLock(Runnable lost) throws Exception {
        throw new UnsupportedOperationException();
    }

    /** Acquires in shared mode. */
    default boolean rlock(long wait, Runnable lost) throws Exception {
        throw new UnsupportedOperationException();
    }

    default void runlock() throws Exception {
        throw new UnsupportedOperationException();
    }

    /** Extends the hold by one lease, and reports whether it did. */
    default boolean extend() throws Exception {
        throw new UnsupportedOperationException();
    }
}
