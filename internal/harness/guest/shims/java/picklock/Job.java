package picklock;

/**
 * A function of an application that does its work under a lock. The class needs a public constructor that takes a
 * {@link JobMachine}, and the {@link Options} {@code lease} and {@code longest}. Each process constructs one object.
 */
public interface Job {
    /** Calls the application once. To return or throw without entering the work is a skip. An interrupt cancels it. */
    void run() throws Exception;
}
