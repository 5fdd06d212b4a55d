package app;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;

/** A blocking socket with the options and health checks of a pooled client such as Jedis. */
final class TunedSocket {
    private TunedSocket() {}

    static String ping(String server) throws IOException {
        String[] parts = server.split(":");
        String address = InetAddress.getAllByName(parts[0])[0].getHostAddress();
        try (Socket s = new Socket()) {
            s.setTcpNoDelay(true);
            s.setKeepAlive(true);
            s.setSoLinger(true, 0);
            s.setReuseAddress(true);
            s.connect(new InetSocketAddress(address, Integer.parseInt(parts[1])), 2000);
            s.setSoTimeout(2000);
            s.getOutputStream().write("*1\r\n$4\r\nPING\r\n".getBytes(US_ASCII));
            boolean healthy = s.isBound() && s.isConnected() && !s.isInputShutdown() && !s.isOutputShutdown();
            return new String(s.getInputStream().readNBytes(5), US_ASCII) + " " + healthy + " " + s.getSoTimeout();
        }
    }
}
