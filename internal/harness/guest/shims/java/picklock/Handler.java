package picklock;

/** A {@link Job} that needs no {@code run}, since {@link Options#calls} names its entry points. */
public interface Handler extends Job {
    @Override
    default void run() throws Exception {
        throw new UnsupportedOperationException("a Handler is called through the methods that its option calls names");
    }
}
