package picklock.shim;

import static picklock.shim.Hook.Place.ENTRY;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import jdk.internal.misc.Unsafe;
import picklock.shim.classfile.Code;
import picklock.shim.classfile.Instruction;
import picklock.shim.classfile.Member;
import picklock.shim.classfile.Op;

/** Gives each machine its own threads for futures, and reports the exceptions that a future would hide. */
public final class Futures {
    private static final String COMPLETABLE = "java/util/concurrent/CompletableFuture";
    private static final Unsafe UNSAFE = Unsafe.getUnsafe();

    private Futures() {}

    /** Makes the tasks of runAsync and supplyAsync call {@link #failed}. */
    static void apply(Member method) {
        if (!method.owner.name.startsWith(COMPLETABLE + "$Async")) {
            return;
        }
        Code code = method.code();
        for (Instruction call : code.instructions()) {
            if (call.isCall() && call.reference().name().equals("completeThrowable")) {
                code.insertBefore(call, code.patch().op(Op.DUP2)
                        .call(Rewriter.shim("Futures", "failed", "(L" + COMPLETABLE + ";Ljava/lang/Throwable;)V")));
            }
        }
    }

    public static void failed(CompletableFuture<?> future, Throwable error) {
        if (Scheduler.simulated() && future.getNumberOfDependents() == 0) {
            Stacks.raisedInBackground(error);
        }
    }

    /** An executor keeps the exception of a task to itself. */
    @Hook(value = "java/util/concurrent/FutureTask", receiver = true, at = ENTRY)
    public static void setException(Object future, Throwable error) {
        if (Stacks.isDefect(error)) {
            Stacks.abort(error);
        } else if (!(error instanceof InterruptedException || error instanceof Scheduler.Killed)) {
            System.out.println("Exception in a task of an executor: " + Stacks.describe(error));
            if (UNSAFE.getReference(future, UNSAFE.objectFieldOffset(FutureTask.class, "waiters")) == null) {
                Stacks.raisedInBackground(error);
            }
        }
    }

    /** Each task of the common pool gets a thread of its own. */
    @Hook(value = "java/util/concurrent/ForkJoinPool", receiver = true)
    public static void execute(Object pool, Runnable task) {
        if (pool != ForkJoinPool.commonPool()) {
            Escapes.forbid("a ForkJoinPool");
        }
        new Thread(task).start();
    }

    @Hook(value = COMPLETABLE, receiver = true)
    public static <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, long timeout, TimeUnit unit) {
        return onTimeout(future, unit.toNanos(timeout), () -> future.completeExceptionally(new TimeoutException()));
    }

    @Hook(value = COMPLETABLE, receiver = true)
    public static <T> CompletableFuture<T> completeOnTimeout(CompletableFuture<T> future, T value, long timeout,
            TimeUnit unit) {
        return onTimeout(future, unit.toNanos(timeout), () -> future.complete(value));
    }

    private static <T> CompletableFuture<T> onTimeout(CompletableFuture<T> future, long nanos, Runnable action) {
        if (!future.isDone()) {
            Future<?> timer = schedule(nanos, action);
            future.thenRun(() -> timer.cancel(false));
        }
        return future;
    }

    @Hook(COMPLETABLE)
    public static Executor delayedExecutor(long delay, TimeUnit unit) {
        return delayedExecutor(delay, unit, ForkJoinPool.commonPool());
    }

    @Hook(COMPLETABLE)
    public static Executor delayedExecutor(long delay, TimeUnit unit, Executor executor) {
        long nanos = unit.toNanos(delay);
        Objects.requireNonNull(executor);
        return task -> schedule(nanos, () -> executor.execute(task));
    }

    /** The JDK has one thread for the timeouts of all futures. */
    private static Future<?> schedule(long nanos, Runnable action) {
        Node node = Scheduler.node;
        if (node.delayer == null) {
            node.delayer = Executors.newSingleThreadScheduledExecutor();
        }
        return node.delayer.schedule(action, nanos, TimeUnit.NANOSECONDS);
    }
}
