import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** A redis-server on loopback with two Redisson clients. One connects through a relay that can delay a reply. */
final class RelayedRedis {
    static final int PATIENCE = 30; // seconds, for steps that take milliseconds

    final RedissonClient direct;
    final RedissonClient relayed;

    private final InetAddress loopback = InetAddress.getByName("127.0.0.1");
    private final int port;
    private volatile Delay delay = new Delay(0);

    /** Keeps back the reply to one script. */
    static final class Delay {
        private final AtomicInteger scripts;
        private final CompletableFuture<Void> begun = new CompletableFuture<>();
        private final CompletableFuture<Void> ended = new CompletableFuture<>();

        Delay(int nth) {
            scripts = new AtomicInteger(nth);
        }

        /** Returns once the server has run the script. */
        void await() throws Exception {
            begun.get(PATIENCE, TimeUnit.SECONDS);
        }

        void end() {
            ended.complete(null);
        }
    }

    RelayedRedis(long leaseMillis) throws Exception {
        ServerSocket relay = new ServerSocket(0, 100, loopback);
        try (ServerSocket free = new ServerSocket(0, 1, loopback)) {
            port = free.getLocalPort();
        }
        Process server = new ProcessBuilder("redis-server", "--bind", "127.0.0.1", "--port", "" + port, "--save", "")
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(server::destroy));
        if (server.inputReader().lines().noneMatch(line -> line.contains("Ready to accept connections"))) {
            throw new IOException("redis-server did not start");
        }
        background(() -> {
            while (true) {
                forward(relay.accept(), new Socket(loopback, port));
            }
        });
        direct = connect(port, leaseMillis);
        relayed = connect(relay.getLocalPort(), leaseMillis);
    }

    /** Delays the reply to the relayed client's nth script from now. */
    Delay delayReply(int nth) {
        delay = new Delay(nth);
        return delay;
    }

    /** Runs a test and exits: with 0 if it passes, 1 if it fails, and 2 if it could not be carried out. */
    static void exitWith(Callable<Boolean> test) {
        try {
            System.exit(test.call() ? 0 : 1);
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(2);
        }
    }

    private static RedissonClient connect(int port, long leaseMillis) {
        Config config = new Config().setLockWatchdogTimeout(leaseMillis);
        config.useSingleServer().setAddress("redis://127.0.0.1:" + port).setConnectionMinimumIdleSize(2)
                .setTimeout(PATIENCE * 1000); // so that a busy computer causes no retry
        return Redisson.create(config);
    }

    private void forward(Socket client, Socket server) {
        AtomicBoolean delayed = new AtomicBoolean();
        copy(client, server, request -> {
            if (request.contains("\r\nEVAL") && delay.scripts.decrementAndGet() == 0) {
                delayed.set(true);
            }
        });
        copy(server, client, reply -> {
            if (delayed.getAndSet(false)) {
                Delay present = delay;
                present.begun.complete(null);
                present.ended.join();
            }
        });
    }

    private static void copy(Socket from, Socket to, Consumer<String> before) {
        background(() -> {
            byte[] data = new byte[1 << 16];
            try (to) {
                for (int n; (n = from.getInputStream().read(data)) >= 0;) {
                    before.accept(new String(data, 0, n, StandardCharsets.ISO_8859_1));
                    to.getOutputStream().write(data, 0, n);
                }
            }
            return null;
        });
    }

    private static void background(Callable<Void> task) {
        new Thread(new FutureTask<>(task)).start();
    }
}
