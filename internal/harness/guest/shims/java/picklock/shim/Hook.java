package picklock.shim;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a static method that stands in for the method of the JDK or a library with the same name and parameters. Object
 * stands for a library's types, which the shim cannot name.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@interface Hook {
    /** The internal name of the JDK's class. */
    String value();

    /** The name of the JDK's method, if the hook cannot have it. */
    String name() default "";

    /** Whether the hook's first parameter is the receiver. */
    boolean receiver() default false;

    Place at() default Place.BODY;

    enum Place {
        /** Runs in place of the method's body, if the caller is simulated. */
        BODY,
        /** Runs before that body, if the caller is simulated. */
        ENTRY,
        /** Runs before that body, if the caller is simulated. Its result replaces the argument after the receiver. */
        ARGUMENT,
        /** Replaces the calls to the method, for every caller. This is for native and synchronized methods. */
        CALLS
    }
}
