import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.util.UUID;
import picklock.JobMachine;
import picklock.Options;

/** A job that polls the clock for 5 ms before its work, and keeps one socket. Each subclass has one bug. */
@Options(lease = 10_000, longest = 1000)
public class Punctual implements picklock.Job {
    private static final String RELEASE = "if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end";

    private final JobMachine m;
    private Socket socket;
    private BufferedReader replies;

    public Punctual(JobMachine m) {
        this.m = m;
    }

    @Override
    public void run() throws IOException {
        String token = UUID.randomUUID().toString();
        if (!"+OK".equals(redis("SET", "lock", token, "NX", "PX", "10000"))) {
            return;
        }
        try {
            long due = System.nanoTime() + 5_000_000;
            while (isEarly(due)) {
                Thread.onSpinWait();
            }
            m.work();
        } finally {
            redis("EVAL", RELEASE, "1", "lock", token);
        }
    }

    boolean isEarly(long due) {
        return System.nanoTime() < due;
    }

    void disconnect() throws IOException {
        socket.close();
        socket = null;
    }

    private String redis(String... words) throws IOException {
        StringBuilder request = new StringBuilder("*" + words.length + "\r\n");
        for (String word : words) {
            request.append("$" + word.length() + "\r\n" + word + "\r\n");
        }
        if (socket == null) {
            socket = new Socket(m.host(), m.port());
            socket.setSoTimeout(2000);
            replies = new BufferedReader(new InputStreamReader(socket.getInputStream()));
        }
        try {
            socket.getOutputStream().write(request.toString().getBytes());
            String reply = replies.readLine();
            if (reply == null) {
                throw new IOException("the server has closed the connection");
            }
            return reply;
        } catch (IOException e) {
            disconnect();
            throw e;
        }
    }

    public static class Endless extends Punctual {
        public Endless(JobMachine m) {
            super(m);
        }

        @Override
        boolean isEarly(long due) {
            return System.currentTimeMillis() != due;
        }
    }

    public static class KeepsSocket extends Punctual {
        public KeepsSocket(JobMachine m) {
            super(m);
        }

        @Override
        void disconnect() {}
    }
}
