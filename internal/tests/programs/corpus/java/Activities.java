import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import picklock.Machine;

/** A polling lock on one socket. Each subclass stops sending for another reason. */
public class Activities implements picklock.Lock {
    private static final String RELEASE = "if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end";
    private static final Semaphore RELEASED = new Semaphore(0);

    private final Machine m;
    private Socket socket;
    private String token;

    public Activities(Machine m) {
        this.m = m;
    }

    @Override
    public boolean lock(long wait, Runnable lost) throws InterruptedException {
        token = UUID.randomUUID().toString();
        if ("+OK".equals(ask("SET", m.key(), token, "NX", "PX", String.valueOf(m.leaseMillis())))) {
            return true;
        }
        RELEASED.tryAcquire(this instanceof AwaitsLocalRelease ? wait : Math.min(wait, 100), TimeUnit.MILLISECONDS);
        return false;
    }

    @Override
    public void unlock() throws IOException {
        String reply = ask("EVAL", RELEASE, "1", m.key(), token);
        RELEASED.drainPermits();
        RELEASED.release();
        if (reply == null) {
            throw new IOException("the release has failed");
        }
    }

    /** Returns the first line of the reply, or null after an error. */
    private String ask(String... words) {
        StringBuilder request = new StringBuilder("*" + words.length + "\r\n");
        for (String word : words) {
            request.append("$" + word.length() + "\r\n" + word + "\r\n");
        }
        String reply = null;
        try {
            if (socket == null || socket.isClosed() && !(this instanceof KeepsClosedSocket)) {
                socket = new Socket(m.host(), m.port());
            }
            try {
                socket.setSoTimeout(2000);
                socket.getOutputStream().write(request.toString().getBytes());
                reply = new BufferedReader(new InputStreamReader(socket.getInputStream())).readLine();
            } finally {
                if (reply == null || reply.startsWith("-")) {
                    socket.close();
                }
            }
        } catch (IOException e) {
            return null;
        }
        return reply;
    }

    public static class KeepsClosedSocket extends Activities {
        public KeepsClosedSocket(Machine m) {
            super(m);
        }
    }

    public static class AwaitsLocalRelease extends Activities {
        public AwaitsLocalRelease(Machine m) {
            super(m);
        }
    }
}
