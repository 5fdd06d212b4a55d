import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.UUID;
import picklock.JobMachine;
import picklock.Options;

/**
 * Tests a job that takes a Redis lock: picklock run --in MyJob.java. Replace nightly with a call of your own job, and
 * name its classes and libraries with --classpath.
 */
// In milliseconds: the TTL that the job gives its lock, and how long the work can take.
// With strict, the test fails if the lock is not found; m.lockKeys("lock:*") then names it.
@Options(lease = 60_000, longest = 20_000, strict = "unknown-lock-keys")
public class MyJob implements picklock.Job {
    private static final String RELEASE =
            "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end return 0";

    private final JobMachine m;

    public MyJob(JobMachine m) {
        this.m = m;
    }

    @Override
    public void run() throws IOException {
        nightly(m::work); // stands in for the work that the lock protects
    }

    private void nightly(Runnable charge) throws IOException {
        String token = UUID.randomUUID().toString();
        // To see a counterexample, use "10000" here.
        if (!"+OK".equals(redis("SET", "nightly", token, "NX", "PX", "60000"))) {
            return;
        }
        try {
            charge.run();
        } finally {
            redis("EVAL", RELEASE, "1", "nightly", token);
        }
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
