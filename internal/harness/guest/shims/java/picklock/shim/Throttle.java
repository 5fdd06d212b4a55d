package picklock.shim;

/**
 * Slows down an acquire that retries without a pause. Under a long lease it would send hundreds of thousands of requests
 * in one run. To the lock this is a thread that gets little processor time.
 */
final class Throttle {
    private static final long SHORTEST_LEASE = 10_000_000; // microseconds, as are the next two
    private static final long SHORT_WAIT = 10_000;
    private static final long LONGEST_PAUSE = 500_000;
    private static final int FREE_WAITS = 500;

    private final long pause;
    private int shortWaits;

    Throttle(long lease) {
        pause = lease < SHORTEST_LEASE ? 0 : Math.min(lease / 100, LONGEST_PAUSE);
    }

    /** How long the thread sleeps after a wait of some length, in microseconds. */
    long pauseAfter(long waited) {
        shortWaits = waited < SHORT_WAIT ? shortWaits + 1 : 0;
        return shortWaits > FREE_WAITS ? pause : 0;
    }
}
