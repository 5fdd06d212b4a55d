import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.channels.spi.SelectorProvider;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.Timer;
import java.util.TimerTask;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLSocketFactory;
import jdk.net.ExtendedSocketOptions;
import picklock.Machine;

/** The cases of TestConformance, by the lock's key. */
@picklock.Options(lease = 2500, cleansUp = true, readWrite = true, extendable = true)
public class Conformance implements picklock.Lock {
    private static final String PING = "*1\r\n$4\r\nPING\r\n";
    private static int count;
    private final Machine m;

    private static class Counter {
        static int count;
    }

    public Conformance(Machine m) {
        this.m = m;
    }

    private static void print(Object... values) {
        List.of(values).forEach(System.out::println);
    }

    private static void later(long millis, Runnable work) {
        Executors.newSingleThreadScheduledExecutor().schedule(work, millis, MILLISECONDS);
    }

    private synchronized void elapsed() throws InterruptedException {
        LongSupplier reference = System::nanoTime;
        long wall = System.currentTimeMillis();
        long monotonic = reference.getAsLong();
        MILLISECONDS.sleep(500);
        wait(500);
        new CountDownLatch(1).await(500, MILLISECONDS);
        new CompletableFuture<>().completeOnTimeout(0, 500, MILLISECONDS).thenApplyAsync(x -> x).join();
        print((System.currentTimeMillis() - wall) / 10 * 10, (System.nanoTime() - monotonic) / 10_000_000 * 10);
    }

    private static void wall() {
        for (long millis : new long[] {System.currentTimeMillis(), Instant.now().toEpochMilli(), new Date().getTime(),
                Clock.systemUTC().millis(), Calendar.getInstance().getTimeInMillis()}) {
            print(millis % 86_400_000 / 10_000 * 10);
        }
    }

    private static synchronized void printAfter(long millis, String word) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        print(word);
    }

    private static void timers() throws InterruptedException {
        later(10, () -> printAfter(200, "first"));
        new Timer().schedule(new TimerTask() {
            @Override
            public void run() {
                printAfter(1, "second"); // has to wait for the monitor
            }
        }, 50);
        var sleeper = new Thread() {
            @Override
            public void run() {
                try {
                    sleep(3_600_000);
                } catch (InterruptedException e) {
                    print("third");
                }
            }
        };
        sleeper.start();
        later(300, sleeper::interrupt);
        sleeper.join();
    }

    /** Uses a socket as Jedis does. */
    private void ask(String request, int timeout) {
        try (Socket socket = new Socket()) {
            socket.setReuseAddress(true);
            socket.setKeepAlive(true);
            socket.setTcpNoDelay(true);
            socket.setSoLinger(true, 0);
            socket.connect(new InetSocketAddress(InetAddress.getByName(m.host()).getHostAddress(), m.port()), 2000);
            socket.setSoTimeout(timeout);
            if (timeout == 0) {
                socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, 11);
                socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, 1);
            }
            if (!request.isEmpty()) {
                socket.getOutputStream().write(request.getBytes());
            }
            print(new BufferedReader(new InputStreamReader(socket.getInputStream())).readLine());
        } catch (IOException e) {
            print(e.getMessage().replace("timed out", "timeout").split(" ")[1]);
        }
    }

    private void defect() {
        print(m.keys().get(m.name().equals("c1") ? 9 : 0));
    }

    private static void stubborn() {
        print("began");
        while (true) {
            try {
                Thread.sleep(1000);
            } catch (Throwable ignored) {
                continue;
            }
        }
    }

    private InetSocketAddress listener() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(m.key().split("-")[1]));
    }

    @Override
    public boolean lock(long wait, Runnable lost) throws Exception {
        switch (m.key().split("-")[0]) {
            case "elapsed" -> elapsed();
            case "wall" -> wall();
            case "timers" -> timers();
            case "globals" -> print(++count + " " + ++Counter.count);
            case "random" -> print(Math.random(), new Random().nextLong(), ThreadLocalRandom.current().nextLong(),
                    new SecureRandom().nextLong(), new SplittableRandom().nextLong(), UUID.randomUUID());
            case "identity" -> print(ProcessHandle.current().pid(), InetAddress.getLocalHost().getHostName(),
                    InetAddress.getLocalHost().getHostAddress(), ManagementFactory.getRuntimeMXBean().getName());
            case "processors" -> print(Runtime.getRuntime().availableProcessors());
            case "ping" -> ask(PING, 30_000);
            case "idle" -> ask("", 0);
            case "store" -> ask("*2\r\n$4\r\nINCR\r\n$5\r\nstore\r\n", 0);
            case "report" -> {
                m.token(7);
                m.until(System.currentTimeMillis() + 500);
                later(200, lost);
            }
            case "patient", "cancellable" -> {
                print(wait);
                Thread.sleep(wait);
                return false;
            }
            case "kinds" -> { }
            case "error" -> throw new IOException("no luck");
            case "defect" -> defect();
            case "background" -> later(100, this::defect);
            case "exit" -> System.exit(3);
            case "tls" -> SSLSocketFactory.getDefault();
            case "subprocess" -> new ProcessBuilder("true").start();
            case "stubborn" -> stubborn();
            case "socket" -> new Socket().connect(listener());
            case "http" -> URI.create("http://127.0.0.1:" + listener().getPort()).toURL().openStream();
            case "native" -> SelectorProvider.provider().openDatagramChannel().connect(listener());
            case "poll" -> {
                while (true) {
                    System.nanoTime();
                }
            }
            default -> {
                while (true) {
                    Math.sqrt(2);
                }
            }
        }
        return true;
    }

    @Override
    public void unlock() {}

    @Override
    public boolean rlock(long wait, Runnable lost) {
        print("rlock " + String.join(" ", m.keys()) + " " + m.permits());
        return true;
    }

    @Override
    public void runlock() {
        print("runlock");
    }

    @Override
    public boolean extend() {
        print("extend");
        return true;
    }

    @Override
    public boolean tellsLoss() {
        return true;
    }
}
