package picklock;

import java.util.List;

/** What an acquire asks for. It differs from call to call with the options that end in {@code PerCall}. */
public interface Request {
    default String key() {
        return keys().get(0);
    }

    List<String> keys();

    int leaseMillis();

    /** How many permits it takes. */
    int permits();

    /** Is {@link Machine#until} for the hold of the call that this was taken in, whatever is acquired later. */
    void until(long deadline);
}
