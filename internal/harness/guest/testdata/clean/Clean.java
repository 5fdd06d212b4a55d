import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.lang.invoke.MethodHandles;
import java.lang.reflect.Proxy;
import java.util.EnumSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import lib.Library;
import lib.Library.Mode;

/** Prints what a machine sees of the shared package lib. Its key selects a case. */
public class Clean implements picklock.Lock {
    private final String key;

    public Clean(picklock.Machine m) {
        key = m.key().replaceAll(".*/", "");
    }

    private static void print(Object... values) {
        for (Object value : values) {
            System.out.println(value);
        }
    }

    private static void later(Runnable task) {
        CompletableFuture.delayedExecutor(50, MILLISECONDS, Runnable::run).execute(task);
    }

    @Override
    public boolean lock(long wait, Runnable lost) throws Exception {
        switch (key) {
            case "fields" -> {
                Library.Api.IN_INTERFACE.add("x");
                print(++Library.count, Library.Api.IN_INTERFACE, ++Mode.ONLY.uses);
            }
            case "identity" -> print(Library.Local.ADDRESS, Library.ID);
            case "reflection" -> {
                Library.class.getField("count").setLong(null, Library.count + 5);
                print(Library.count, Library.class.getField("LOG").get(null) == Library.LOG);
            }
            case "enums" -> print(Mode.valueOf("ONLY") == Mode.ONLY,
                    EnumSet.allOf(Mode.class).iterator().next() == Mode.ONLY,
                    Library.Local.class.getAnnotation(Library.Marked.class).value() == Mode.ONLY);
            case "constructed" -> print(new Library.Pooled() != null, Library.LOG);
            case "named" -> print(Class.forName("lib.Library$Pooled") != null, Library.LOG);
            case "slow" -> {
                later(() -> print(Library.Slow.STATE));
                print(Library.Slow.STATE);
            }
            case "broken" -> {
                for (int i = 0; i < 2; i++) {
                    try {
                        print(Library.Broken.NUMBER);
                    } catch (LinkageError e) {
                        print(e.getClass().getSimpleName());
                    }
                }
            }
            case "proxy" -> ((Library.Api) Proxy.newProxyInstance(Thread.currentThread().getContextClassLoader(),
                    new Class<?>[] {Library.Api.class}, (proxy, method, arguments) -> null)).use(new dep.Thing() {});
            case "handle" -> MethodHandles.lookup().findStaticVarHandle(Library.class, "count", long.class);
            case "wrapped" -> throw new IllegalStateException(new NoSuchMethodError("lib.Library.gone"));
            case "swallowed" -> Executors.newSingleThreadExecutor().submit(() -> Integer.parseInt("y"));
            case "spinning" -> spin();
            default -> throw new IllegalArgumentException(key);
        }
        return true;
    }

    private static void spin() throws InterruptedException {
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        long start = System.nanoTime();
        print(events.poll(0, MILLISECONDS), System.nanoTime() - start);
        later(() -> events.add("event"));
        while (events.poll(0, MILLISECONDS) == null) {
            Thread.onSpinWait();
        }
        CountDownLatch latch = new CountDownLatch(1);
        later(latch::countDown);
        while (!latch.await(-1, MILLISECONDS)) {
            Thread.onSpinWait();
        }
        print((System.nanoTime() - start) / 1_000_000);
    }

    @Override
    public void unlock() {}
}
