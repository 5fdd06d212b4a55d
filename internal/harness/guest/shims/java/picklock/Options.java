package picklock;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Where a lock is kept, and what it, a {@link Job} or a {@link Leader} guarantees. Zero stands for the default. */
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Options {
    /** In milliseconds. */
    int lease() default 0;

    /** How long the client may need to work again after a fault, in milliseconds. */
    int recovery() default 0;

    int servers() default 0;

    /** The servers form a Redis Cluster. */
    boolean cluster() default false;

    /** The server to simulate, such as "redis 7.2". */
    String serverVersion() default "";

    /** The kernel refuses real connections, and writes outside the temporary directory. */
    boolean confined() default true;

    /** Further paths that confined code may write to. */
    String[] writable() default {};

    int permits() default 0;

    int keys() default 0;

    boolean readWrite() default false;

    boolean extendable() default false;

    /** The class also implements {@link Queries}. */
    boolean queries() default false;

    boolean downgrades() default false;

    boolean leasePerCall() default false;

    boolean permitsPerCall() default false;

    boolean keyPerCall() default false;

    boolean zookeeper() default false;

    boolean renews() default false;

    boolean reentrant() default false;

    boolean fair() default false;

    boolean cleansUp() default false;

    boolean replicated() default false;

    /** Threads may contend through one lock object. */
    boolean sharedHandle() default false;

    /** How long the work of a job can take, in milliseconds. */
    int longest() default 0;

    /** The job runs once in a period of so many milliseconds. */
    int every() default 0;

    /** The job ends its work when it loses the lock. */
    boolean stops() default false;

    /** The job does its work without the lock if the server cannot be reached. */
    boolean failsOpen() default false;

    /** Calls of one process may overlap, each on its own thread. */
    boolean concurrent() default false;

    /** The ways to call a job, such as "pay order-1": a public method and its arguments, which are strings. */
    String[] calls() default {};

    /** The job's invariant also holds when a fault costs a call its lease. */
    boolean fenced() default false;

    /** How soon another leader must take over, in milliseconds. */
    int within() default 0;

    /** A supervisor starts a new process so many milliseconds after a leader loop has ended. */
    int restarts() default 0;

    /** The warnings that fail the lock, with commas between them, or "all". */
    String strict() default "";

    /** The defects and warnings that do not fail the lock. */
    Known[] known() default {};
}
