// The entries are those that f047e30a printed.
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import picklock.JobMachine;
import picklock.Options;

@Options(lease = 30_000, longest = 5_000, known = {
    @picklock.Known(name = "overlap/deleted/release", seeds = 6, signatures = "job: DEL on report", needs = "a severe fault", reason = "the work is idempotent"),
})
public class Report implements picklock.Job {
    private final JobMachine m;

    public Report(JobMachine m) {
        this.m = m;
    }

    @Override
    public void run() throws IOException {
        if (!"+OK".equals(redis("SET", "report", "taken", "NX", "PX", "30000"))) {
            return;
        }
        try {
            m.work();
        } finally {
            redis("DEL", "report"); // the bug: deletes the key whoever owns it
        }
    }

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
