import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.UUID;
import picklock.Machine;
import picklock.Options;

/**
 * Tests a small Redis lock: picklock run --in MyLock.java. Replace the methods' bodies with calls to your own lock, and
 * name its classes and libraries with --classpath.
 */
// The lease is in milliseconds. Declare more here: zookeeper, renews, reentrant, fair.
@Options(lease = 1000)
public class MyLock implements picklock.Lock {
    private static final String RELEASE =
            "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0";

    private final Machine m;
    private String token;

    public MyLock(Machine m) {
        this.m = m;
    }

    @Override
    public boolean lock(long wait, Runnable lost) throws IOException, InterruptedException {
        token = UUID.randomUUID().toString();
        for (long end = System.nanoTime() + wait * 1_000_000; System.nanoTime() < end; Thread.sleep(50)) {
            long sent = System.nanoTime() / 1_000_000;
            if ("+OK".equals(redis("SET", m.key(), token, "NX", "PX", String.valueOf(m.leaseMillis())))) {
                // Tells the holder when to stop. A lock that renews moves this deadline, or runs lost.
                m.until(sent + m.leaseMillis() * 98L / 100);
                return true;
            }
        }
        return false;
    }

    @Override
    public void unlock() throws IOException {
        // To see a counterexample, use redis("DEL", m.key()) here.
        redis("EVAL", RELEASE, "1", m.key(), token);
    }

    /** Stands in for a client library: sends a command and returns the first line of the reply. */
    private String redis(String... words) throws IOException {
        StringBuilder request = new StringBuilder("*" + words.length + "\r\n");
        for (String word : words) {
            request.append("$" + word.length() + "\r\n" + word + "\r\n");
        }
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(m.host(), m.port()), 2000);
            socket.setSoTimeout(2000);
            socket.getOutputStream().write(request.toString().getBytes());
            return new BufferedReader(new InputStreamReader(socket.getInputStream())).readLine();
        }
    }
}
