import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/** Prints the result of each small program, with or without the shim. */
public class Parity implements picklock.Lock {
    public Parity(picklock.Machine m) {}

    public static void main(String[] arguments) throws Exception {
        List<Class<?>> classes =
                new ArrayList<>(List.of(programs.Initializers.class, programs.Language.class, programs.Concurrency.class));
        for (int release : List.of(17, 21, 25)) {
            if (release <= Runtime.version().feature()) {
                classes.add(Class.forName("programs.Java" + release));
            }
        }
        for (Class<?> c : classes) {
            Method[] methods = c.getDeclaredMethods();
            Arrays.sort(methods, Comparator.comparing(Method::getName));
            for (Method program : methods) {
                if (Modifier.isPublic(program.getModifiers())) {
                    String result = programs.Language.Result.of(() -> program.invoke(null));
                    System.out.println(program.getName() + ": " + result);
                }
            }
        }
    }

    @Override
    public boolean lock(long wait, Runnable lost) throws Exception {
        main(null);
        return true;
    }

    @Override
    public void unlock() {}
}
