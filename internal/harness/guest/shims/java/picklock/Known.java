package picklock;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** A defect or a warning that is accepted for now; see {@link Options#known}. A failing run prints the values. */
@Retention(RetentionPolicy.RUNTIME)
@Target({})
public @interface Known {
    String name();

    /** How many of the suite's default seeds show it. */
    int seeds();

    String reason();

    /** Limits the entry to these signatures, separated by semicolons. If it is empty, the name alone decides. */
    String signatures() default "";

    /** The least that a run needs to show it: "no fault", "a fault" or "a severe fault". Empty for a warning. */
    String needs() default "";
}
