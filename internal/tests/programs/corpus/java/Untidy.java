import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.util.Timer;
import java.util.TimerTask;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import picklock.Machine;

/** A lock with an executor and two timers for each hold, and a pool that fills slowly. Each subclass has one bug. */
public class Untidy implements picklock.Lock {
    private static final String RELEASE = "if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end";

    private final Machine m;
    private final ScheduledExecutorService pool = Executors.newScheduledThreadPool(32);
    private final Timer timer = new Timer();
    private String token;
    private ExecutorService executor;
    private Future<?> future;
    private TimerTask reminder;

    public Untidy(Machine m) {
        this.m = m;
    }

    @Override
    public boolean lock(long wait, Runnable lost) throws IOException, InterruptedException {
        token = UUID.randomUUID().toString();
        String reply = redis("SET", m.key(), token, "NX", "PX", String.valueOf(m.leaseMillis()));
        if (!"+OK".equals(reply)) {
            Thread.sleep(Math.min(wait, 100));
            return false;
        }
        reminder = new TimerTask() {
            @Override
            public void run() {}
        };
        executor = Executors.newFixedThreadPool(1);
        executor.execute(reminder);
        future = pool.scheduleAtFixedRate(reminder, 1, 1, TimeUnit.MINUTES);
        timer.schedule(reminder, 60_000, 60_000);
        return true;
    }

    @Override
    public void unlock() throws IOException {
        if (!(this instanceof ExecutorPerHold)) {
            executor.shutdown();
        }
        if (!(this instanceof FuturePerHold)) {
            future.cancel(false);
        }
        if (!(this instanceof TimerTaskPerHold)) {
            reminder.cancel();
        }
        redis("EVAL", RELEASE, "1", m.key(), token);
    }

    private String redis(String... words) throws IOException {
        StringBuilder request = new StringBuilder("*" + words.length + "\r\n");
        for (String word : words) {
            request.append("$" + word.length() + "\r\n" + word + "\r\n");
        }
        try (Socket socket = new Socket(m.host(), m.port())) {
            socket.setSoTimeout(2000);
            socket.getOutputStream().write(request.toString().getBytes());
            return new BufferedReader(new InputStreamReader(socket.getInputStream())).readLine();
        }
    }

    public static class ExecutorPerHold extends Untidy {
        public ExecutorPerHold(Machine m) {
            super(m);
        }
    }

    public static class FuturePerHold extends Untidy {
        public FuturePerHold(Machine m) {
            super(m);
        }
    }

    public static class TimerTaskPerHold extends Untidy {
        public TimerTaskPerHold(Machine m) {
            super(m);
        }
    }
}
