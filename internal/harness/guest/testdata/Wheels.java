import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.HashedWheelTimer;
import io.netty.util.concurrent.GlobalEventExecutor;

/** Prints when the tasks of Netty's timers run, in milliseconds. */
public class Wheels implements picklock.Lock {
    private long start;

    public Wheels(picklock.Machine m) {}

    private void print(String what) {
        System.out.println(what + " " + (System.nanoTime() - start) / 1_000_000);
    }

    @Override
    public boolean lock(long wait, Runnable lost) throws InterruptedException {
        start = System.nanoTime();
        HashedWheelTimer wheel = new HashedWheelTimer(10, MILLISECONDS, 8);
        wheel.newTimeout(t -> print("late"), 3005, MILLISECONDS);
        wheel.newTimeout(t -> print("cancelled"), 100, MILLISECONDS).cancel();
        new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory())
                .schedule(() -> print("loop"), 1_000_300, MICROSECONDS);
        GlobalEventExecutor.INSTANCE.execute(() -> print("global"));
        Thread.sleep(500);
        wheel.newTimeout(t -> print("early"), 21, MILLISECONDS);
        Thread.sleep(3000);
        return true;
    }

    @Override
    public void unlock() {}
}
