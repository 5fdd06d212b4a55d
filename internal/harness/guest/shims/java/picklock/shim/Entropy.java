package picklock.shim;

import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.UUID;

/** Randomness from the machine's seed. */
public final class Entropy {
    private Entropy() {}

    /** What a class of the JDK draws while it loads must not depend on the run that needs it first, nor change it. */
    private static Random source() {
        if (!Scheduler.simulated() || Stacks.initializesForAll()) {
            return new Random(0);
        }
        return ofTask();
    }

    private static Random ofTask() {
        Statics.Initialization initializing = Scheduler.running.initializing;
        return initializing == null ? Scheduler.node.entropy : initializing.entropy;
    }

    /** Also the seed of generators that are constructed without one. */
    @Hook("java/util/Random")
    public static long seedUniquifier() {
        return source().nextLong();
    }

    /** Clients draw for every request. It skips the stack walk, since no initializer of the JDK uses this generator. */
    @Hook(value = "java/util/concurrent/ThreadLocalRandom", receiver = true)
    public static long nextSeed(Object generator) {
        return ofTask().nextLong();
    }

    @Hook(value = "java/security/SecureRandom", receiver = true)
    public static void nextBytes(Object generator, byte[] bytes) {
        source().nextBytes(bytes);
    }

    @Hook("java/lang/Math")
    public static double random() {
        return source().nextDouble();
    }

    @Hook("java/util/Collections")
    public static void shuffle(List<?> list) {
        Collections.shuffle(list, source());
    }

    @Hook("java/util/UUID")
    public static UUID randomUUID() {
        Random source = source();
        return new UUID(source.nextLong() & ~0xF000L | 0x4000L, source.nextLong() >>> 2 | Long.MIN_VALUE);
    }
}
