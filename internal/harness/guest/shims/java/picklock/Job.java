package picklock;

/**
 * A function of an application that does its work under a lock. The class needs a public constructor that takes a
 * {@link JobMachine}, and the {@link Options} {@code lease} and {@code longest}. Each process constructs one object.
 *
 * <p>A public method {@code invariant()} is called when all calls have ended. It fails if it throws or returns false.
 */
public interface Job {
    /** Calls the application once. To return or throw without entering the work is a skip. An interrupt cancels it. */
    void run() throws Exception;
}
