package picklock.shim;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.Objects;
import jdk.internal.misc.Unsafe;

/** Keeps Spring's caches of types from becoming lists, which they would because all classes have one identity hash. */
public final class Spring {
    private static final Unsafe UNSAFE = Unsafe.getUnsafe();
    private static long typeOffset;

    private Spring() {}

    @Hook(value = "org/springframework/util/ConcurrentReferenceHashMap", receiver = true)
    public static int getHash(Object map, Object key) {
        int spread = hash(unwrap(key)) * 0x9E3779B9; // the map takes both its highest and its lowest bits
        return spread ^ spread >>> 16;
    }

    /** Equal ResolvableTypes wrap equal types. */
    private static Object unwrap(Object key) {
        if (key == null || !key.getClass().getName().equals("org.springframework.core.ResolvableType")) {
            return key;
        }
        if (typeOffset == 0) {
            typeOffset = UNSAFE.objectFieldOffset(key.getClass(), "type");
        }
        return UNSAFE.getReference(key, typeOffset);
    }

    private static int hash(Object key) {
        if (key instanceof ParameterizedType generic) {
            int sum = hash(generic.getRawType());
            for (Type argument : generic.getActualTypeArguments()) {
                sum = 31 * sum + hash(argument);
            }
            return sum;
        } else if (key instanceof TypeVariable<?> variable) {
            return hash(variable.getGenericDeclaration()) + variable.getName().hashCode();
        } else if (key instanceof Class<?> c && !c.isHidden() && !c.getName().contains("$Proxy")) {
            return c.getName().hashCode(); // the names of those two depend on earlier runs
        }
        return Objects.hashCode(key);
    }
}
