package programs;

import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.Callable;
import programs.Language.Result;

/** Which initializers run, and in which order. */
public class Initializers {
    static final List<String> SEEN = new ArrayList<>();
    static int small = 7;
    static long large;

    static class Named { static { SEEN.add("named"); } }
    static class Loaded { static { SEEN.add("loaded"); } }
    static class Ensured { static { SEEN.add("ensured"); } }
    static class Base { static { SEEN.add("base"); } }
    static class Sub extends Base { static int f() { return 0; } }
    static class Owner { static boolean field = SEEN.add("owner"); }
    static class Heir extends Owner { static { SEEN.add("heir"); } }
    static class Ordered { static { SEEN.add("class"); } Ordered(int n) {} }
    interface Top { boolean A = SEEN.add("top"); default void f() {} }
    interface Bare extends Top { boolean B = SEEN.add("bare"); }
    interface Low extends Bare { boolean C = SEEN.add("low"); default void g() {} }
    static class Implementer implements Low {}
    interface Outer { boolean A = SEEN.add("outer"); default void f() {} }
    interface Inner extends Outer { boolean B = SEEN.add("inner"); }
    static class Hen { static int n = Egg.n + 1; }
    static class Egg { static int n = Hen.n + 10; }
    static class Broken { static int n = Integer.parseInt("x"); }
    static class Orphan extends Broken {}
    enum Color { RED, GREEN }

    static Object seen(Callable<?> action) throws Exception {
        SEEN.clear();
        action.call();
        return SEEN;
    }

    static Field field(String name) throws Exception { return Initializers.class.getDeclaredField(name); }

    public static Object forName() throws Exception { return seen(() -> Class.forName(Named.class.getName())); }
    public static Object array() throws Exception { return seen(() -> new Loaded[1]); }
    public static Object superclass() throws Exception { return seen(Sub::f); }
    public static Object inheritedField() throws Exception { return seen(() -> Heir.field); }
    public static Object arguments() throws Exception { return seen(() -> new Ordered(SEEN.add("argument") ? 1 : 2)); }
    public static Object defaultMethods() throws Exception { return seen(Implementer::new); }
    public static Object superinterface() throws Exception { return seen(() -> Inner.B); }
    public static Object cycle() { return Hen.n + " " + Egg.n; }
    public static Object failure() { return Result.of(Orphan::new) + Result.of(Orphan::new) + Result.of(() -> Broken.n); }
    public static Object enums() { return EnumSet.allOf(Color.class).iterator().next() == Color.valueOf("RED"); }
    public static Object widenedRead() throws Exception { return field("small").getLong(null); }
    public static Object narrowedRead() throws Exception { return field("large").getInt(null); }
    public static Object widenedWrite() throws Exception { field("large").setChar(null, 'a'); return large; }
    public static Object wideWrite() throws Exception { field("large").setLong(null, -1); return large; }
    public static void wrongWrite() throws Exception { field("small").set(null, "text"); }
    public static void finalWrite() throws Exception { field("SEEN").set(null, null); }

    public static Object ensureInitialized() throws Exception {
        return seen(() -> MethodHandles.lookup().ensureInitialized(Ensured.class));
    }
}
