import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;

/** A minimal client on a blocking socket, for replies of one line. */
final class Redis {
    private final InetSocketAddress address;
    private Socket socket;
    private BufferedReader replies;

    Redis(String host, int port) {
        address = new InetSocketAddress(host, port);
    }

    synchronized String call(Object... words) throws IOException {
        StringBuilder request = new StringBuilder("*" + words.length + "\r\n");
        for (Object word : words) {
            request.append("$" + word.toString().length() + "\r\n" + word + "\r\n");
        }
        try {
            if (socket == null || socket.isClosed()) {
                socket = new Socket();
                socket.connect(address, 2000);
                socket.setSoTimeout(2000);
                replies = new BufferedReader(new InputStreamReader(socket.getInputStream()));
            }
            socket.getOutputStream().write(request.toString().getBytes());
            return reply();
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private String reply() throws IOException {
        String line = replies.readLine();
        if (line == null) {
            throw new EOFException();
        }
        return switch (line.charAt(0)) {
            case '-' -> throw new IOException(line.substring(1));
            case '$' -> line.equals("$-1") ? null : replies.readLine();
            default -> line.substring(1);
        };
    }
}
