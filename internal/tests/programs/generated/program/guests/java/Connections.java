import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ConcurrentLinkedDeque;

/** A pool of connections to Redis, for replies of one line. */
final class Connections {
    private static final int TIMEOUT = 2000;

    private final InetSocketAddress address;
    private final ConcurrentLinkedDeque<Socket> idle = new ConcurrentLinkedDeque<>();

    Connections(String host, int port) {
        address = new InetSocketAddress(host, port);
    }

    /** Returns null for a missing value. */
    String call(Object... words) throws IOException {
        StringBuilder request = new StringBuilder("*" + words.length + "\r\n");
        for (Object word : words) {
            request.append("$" + word.toString().getBytes(StandardCharsets.UTF_8).length + "\r\n" + word + "\r\n");
        }
        Socket socket = idle.poll();
        try {
            if (socket == null) {
                socket = new Socket();
                socket.connect(address, TIMEOUT);
                socket.setSoTimeout(TIMEOUT);
            }
            socket.getOutputStream().write(request.toString().getBytes(StandardCharsets.UTF_8));
            String reply = read(new BufferedReader(new InputStreamReader(socket.getInputStream()), 128));
            idle.push(socket);
            return reply;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** Reports whether the reply is neither missing nor 0. */
    boolean succeeds(Object... words) throws IOException {
        String reply = call(words);
        return reply != null && !reply.equals("0");
    }

    private static String read(BufferedReader replies) throws IOException {
        String line = replies.readLine();
        if (line == null) {
            throw new EOFException();
        } else if (line.startsWith("-")) {
            throw new IOException(line);
        } else if (line.startsWith("$")) {
            return line.equals("$-1") ? null : replies.readLine();
        }
        return line.substring(1);
    }
}
