package picklock.shim;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.FileReader;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.HexFormat;

/** The pipes to picklock. */
final class Host {
    static final HexFormat HEX = HexFormat.of();
    private static final PrintStream ERRORS = System.err;
    private static final StringBuilder ACTIONS = new StringBuilder();
    private static BufferedReader events;
    private static OutputStream replies;

    private Host() {}

    static void open() throws IOException {
        events = new BufferedReader(new FileReader("/dev/fd/3", UTF_8));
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
            String line = events.readLine();
            if (line != null) {
                return line.split(" ");
            }
            throw die("");
        } catch (IOException e) {
            throw die(e.toString());
        }
    }

    static Error die(String lastWords) {
        Scheduler.running = null; // turns the hooks off
        ERRORS.println(lastWords);
        Runtime.getRuntime().halt(1);
        return new AssertionError();
    }
}
