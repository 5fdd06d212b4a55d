package programs;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/** Threads, whose results do not depend on timing. */
public class Concurrency {
    static volatile boolean flag;
    static boolean guarded;

    static void later(Runnable action) { CompletableFuture.delayedExecutor(5, MILLISECONDS).execute(action); }
    static synchronized boolean update(boolean value) { return guarded |= value; }

    public static void busyOnVolatile() {
        later(() -> flag = true);
        while (!flag) {}
    }

    public static void busyOnMonitor() {
        later(() -> update(true));
        while (!update(false)) {}
    }

    public static void busyOnAtomic() {
        AtomicBoolean done = new AtomicBoolean();
        new Thread(() -> done.set(true)).start();
        while (!done.get()) {}
    }

    public static Object async() { return CompletableFuture.supplyAsync(() -> 1).thenApplyAsync(n -> n + 1).join(); }
    public static Object timeout() { return new CompletableFuture<>().orTimeout(5, MILLISECONDS).join(); }
    public static Object fallback() { return new CompletableFuture<>().completeOnTimeout(3, 5, MILLISECONDS).join(); }
    public static Object timedGet() throws Exception { return new CompletableFuture<>().get(5, MILLISECONDS); }
    public static Object timedPoll() throws Exception { return new SynchronousQueue<>().poll(5, MILLISECONDS); }

    public static void interruptedSleep() throws Exception {
        later(Thread.currentThread()::interrupt);
        Thread.sleep(Long.MAX_VALUE);
    }

    public static Object pools() throws Exception {
        var cached = Executors.newCachedThreadPool();
        var scheduled = Executors.newSingleThreadScheduledExecutor();
        int value = scheduled.schedule(() -> cached.submit(() -> 4).get(), 5, MILLISECONDS).get();
        cached.shutdown();
        scheduled.shutdownNow();
        return value + " " + cached.awaitTermination(Long.MAX_VALUE, MILLISECONDS);
    }

    public static Object timer() {
        var fired = new CompletableFuture<String>();
        new Timer("timer", true).schedule(new TimerTask() {
            @Override
            public void run() { fired.complete(Thread.currentThread().getName()); }
        }, 5);
        return fired.join();
    }

    public static Object inheritedLocal() throws Exception {
        var local = new InheritableThreadLocal<StringBuilder>();
        local.set(new StringBuilder("parent"));
        Thread child = new Thread(() -> local.get().append(" child"));
        child.start();
        child.join();
        return local.get() + " " + child.isAlive();
    }
}
