package picklock;

/** The queries of a {@link Lock} with the option {@code queries}. Each is called only if it is overridden. */
public interface Queries {
    /** Whether the lock is taken, so that an acquire would have to wait for a release. */
    default boolean isLocked() throws Exception {
        throw new UnsupportedOperationException();
    }

    /** Whether this object holds the lock. */
    default boolean isHeld() throws Exception {
        throw new UnsupportedOperationException();
    }
}
