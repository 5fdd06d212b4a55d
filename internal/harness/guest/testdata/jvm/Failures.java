import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import picklock.Machine;

/** A lock, a job and a loop that throw at the stage that their key names. */
public class Failures {
    static int fail() {
        try {
            return Integer.parseInt("eu");
        } catch (NumberFormatException e) {
            RuntimeException error = new IllegalStateException("no region", e);
            e.initCause(error); // a cycle
            throw error;
        }
    }

    static class Settings { static final int REGION = fail(); }

    public static class Stages {
        final String stage;

        Stages(Machine m) {
            stage = m.key();
            System.out.println(stage.equals("load") ? Settings.REGION : stage.equals("construct") ? fail() : 0);
        }

        public void run() throws Exception {
            var pool = Executors.newScheduledThreadPool(1);
            switch (stage) {
                case "call" -> fail();
                case "thread" -> new Thread(Failures::fail).start();
                case "periodic" -> pool.scheduleAtFixedRate(Failures::fail, 0, 1, TimeUnit.SECONDS);
                case "async" -> CompletableFuture.runAsync(Failures::fail);
                case "handled" -> CompletableFuture.supplyAsync(Failures::fail).exceptionally(e -> 0).join();
                case "work" -> throw new IllegalStateException(new picklock.JobMachine.WorkException());
                case "prints" -> System.out.print("x".repeat(1 << 20));
                default -> Thread.sleep(1000);
            }
        }
    }

    public static class Lock extends Stages implements picklock.Lock {
        public Lock(Machine m) { super(m); }
        public boolean lock(long wait, Runnable lost) throws Exception { run(); return true; }
        public void unlock() {}
    }

    @picklock.Options(lease = 1000, longest = 500)
    public static class Job extends Stages implements picklock.Job {
        public Job(Machine m) { super(m); }
    }

    @picklock.Options(lease = 1000, within = 3000)
    public static class Leader extends Stages implements picklock.Leader {
        public Leader(Machine m) { super(m); }
        public void stop() { fail(); }
    }
}
