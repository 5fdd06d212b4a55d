package picklock.shim;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.HexFormat;

/** The pipes to picklock. */
final class Host {
    static final HexFormat HEX = HexFormat.of();
    private static final PrintStream ERRORS = System.err;
    private static final StringBuilder ACTIONS = new StringBuilder();
    private static byte[] received = new byte[8192];
    private static InputStream events;
    private static OutputStream replies;

    private Host() {}

    static void open() throws IOException {
        events = new FileInputStream("/dev/fd/3");
        replies = new FileOutputStream("/dev/fd/4");
    }

    static String encode(String text) {
        return HEX.formatHex(text.getBytes(UTF_8));
    }

    static String decode(String field) {
        return new String(HEX.parseHex(field), UTF_8);
    }

    static void send(String action) {
        ACTIONS.append(action).append('\n');
    }

    /** Writes the actions so far, and reads the event of the next step, or the answer to a point. */
    static String[] exchange() {
        try {
            replies.write(ACTIONS.toString().getBytes(UTF_8));
            ACTIONS.setLength(0);
            return readLine().split(" ");
        } catch (IOException e) {
            throw die(e.toString());
        }
    }

    /** The host sends one line at a time. A Reader would ask for more, with two further system calls in each step. */
    private static String readLine() throws IOException {
        int size = 0;
        do {
            if (size == received.length) {
                received = Arrays.copyOf(received, 2 * size);
            }
            int count = events.read(received, size, received.length - size);
            if (count < 0) {
                throw die("");
            }
            size += count;
        } while (received[size - 1] != '\n');
        return new String(received, 0, size - 1, UTF_8);
    }

    static Error die(String lastWords) {
        Scheduler.running = null; // turns the hooks off
        ERRORS.println(lastWords);
        Runtime.getRuntime().halt(1);
        return new AssertionError();
    }
}
