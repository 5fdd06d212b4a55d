package picklock;

import java.util.function.UnaryOperator;

/**
 * Stands in for the database of a {@link Job}. It is common to all machines, starts empty and never fails. Other calls
 * can come between two accesses. A key with the value "" is missing.
 */
public interface Store {
    String get(String key, String fallback);

    /** Reads the value that a key had {@code lag} milliseconds ago, as a replica would return it. */
    default String getLagging(String key, int lag, String fallback) {
        throw new UnsupportedOperationException("only the store of a simulated machine keeps old values");
    }

    void put(String key, String value);

    /** Changes a key atomically, and returns its new value. {@code change} runs again if a write came in between. */
    String update(String key, UnaryOperator<String> change, String fallback);
}
