import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import picklock.Job;
import picklock.JobMachine;
import picklock.Options;

/** A job that renews its lock and stops in time. The calls of some subclasses stay open beside their process's timers. */
@Options(lease = 1000, longest = 3000, stops = true)
public class Overdue implements Job {
    private static final String IF_MINE = "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call(%s) end";
    private static final long SAFE_NANOS = 850_000_000;

    final JobMachine m;

    public Overdue(JobMachine m) {
        this.m = m;
    }

    void work(AtomicBoolean stop) {
        m.work(stop);
    }

    @Override
    public void run() throws Exception {
        String token = UUID.randomUUID().toString();
        AtomicLong until = new AtomicLong(System.nanoTime() + SAFE_NANOS);
        if (!"+OK".equals(redis("SET", "lock", token, "NX", "PX", "1000"))) {
            return;
        }
        AtomicBoolean stop = new AtomicBoolean();
        ScheduledExecutorService timers = Executors.newScheduledThreadPool(2);
        timers.scheduleAtFixedRate(() -> renew(token, until), 250, 250, TimeUnit.MILLISECONDS);
        timers.scheduleAtFixedRate(() -> stop.compareAndSet(false, System.nanoTime() > until.get()), 0, 50,
                TimeUnit.MILLISECONDS);
        try {
            work(stop);
        } finally {
            timers.shutdownNow();
            redis("EVAL", IF_MINE.formatted("'DEL', KEYS[1]"), "1", "lock", token);
        }
    }

    private void renew(String token, AtomicLong until) {
        long sent = System.nanoTime();
        try {
            if (":1".equals(redis("EVAL", IF_MINE.formatted("'PEXPIRE', KEYS[1], 1000"), "1", "lock", token))) {
                until.set(sent + SAFE_NANOS);
            }
        } catch (IOException e) {
            System.out.println("a renewal has failed");
        }
    }

    private String redis(String... words) throws IOException {
        StringBuilder request = new StringBuilder("*" + words.length + "\r\n");
        for (String word : words) {
            request.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
        }
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(m.host(), m.port()), 200);
            socket.setSoTimeout(200);
            socket.getOutputStream().write(request.toString().getBytes());
            return new BufferedReader(new InputStreamReader(socket.getInputStream())).readLine();
        }
    }

    @Options(lease = 1000, longest = 3000)
    public static class GoesOn extends Overdue {
        public GoesOn(JobMachine m) {
            super(m);
        }

        @Override
        void work(AtomicBoolean stop) {
            m.work();
        }
    }

    @Options(lease = 1000, longest = 3000, stops = true)
    public static class Returns extends Overdue {
        final ExecutorService pool = Executors.newSingleThreadExecutor();
        final BlockingQueue<CountDownLatch> requests = new LinkedBlockingQueue<>();

        public Returns(JobMachine m) {
            super(m);
            Executors.newSingleThreadScheduledExecutor().scheduleAtFixedRate(() -> { }, 20, 20, TimeUnit.MILLISECONDS);
            Executors.newSingleThreadExecutor().submit(() -> sleep(86_400, Integer.MAX_VALUE));
            Executors.newSingleThreadExecutor().submit(this::serve);
            pool.submit(() -> { });
        }

        static Void sleep(int seconds, int times) throws InterruptedException {
            for (int i = 0; i < times; i++) {
                TimeUnit.SECONDS.sleep(seconds);
            }
            return null;
        }

        private Void serve() throws InterruptedException {
            while (true) {
                CountDownLatch reply = requests.take();
                sleep(60, 180);
                reply.countDown();
            }
        }

        void await() throws Exception { }

        @Override
        public void run() throws Exception {
            try {
                super.run();
            } catch (JobMachine.WorkException e) {
                await();
                throw e;
            }
        }
    }

    @Options(lease = 1000, longest = 3000, stops = true)
    public static class Hangs extends Returns {
        public Hangs(JobMachine m) {
            super(m);
        }

        @Override
        void await() throws InterruptedException {
            new CountDownLatch(1).await();
        }
    }

    @Options(lease = 1000, longest = 3000, stops = true)
    public static class AwaitsPool extends Returns {
        public AwaitsPool(JobMachine m) {
            super(m);
        }

        @Override
        void await() throws Exception {
            pool.submit(() -> sleep(3600, 3)).get();
        }
    }

    @Options(lease = 1000, longest = 3000, stops = true)
    public static class AwaitsWorker extends Returns {
        public AwaitsWorker(JobMachine m) {
            super(m);
        }

        @Override
        void await() throws InterruptedException {
            CountDownLatch reply = new CountDownLatch(1);
            requests.put(reply);
            reply.await();
        }
    }
}
