package picklock;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Stream;

/** The simulated machine that a lock object runs on. */
public interface Machine {
    String name();

    /** The name of the lock; on ZooKeeper, a path. */
    default String key() {
        return keys().get(0);
    }

    List<String> keys();

    /** The lease or session timeout to ask for. */
    int leaseMillis();

    int permits();

    /** A number that a sweep varies, or else the fallback. Times are in milliseconds. Read it in the constructor. */
    default double parameter(String name, double fallback) {
        return fallback;
    }

    /** The same for a whole number. */
    default int parameter(String name, int fallback) {
        double value = parameter(name, (double) fallback);
        if (value != (int) value) {
            throw new IllegalArgumentException(name + " is " + value + ": want a whole number, or read it as a double");
        }
        return (int) value;
    }

    /** What the acquire of the hold that the present call is about has asked for. */
    default Request request() {
        throw new UnsupportedOperationException();
    }

    /** All servers, as {@code host:port,host:port}. */
    String servers();

    /** The first server as {@code redis://host:port}, or ZooKeeper's connection string. */
    default String url() {
        return port() == 2181 ? servers() : "redis://" + host() + ":" + port();
    }

    /** Each Redis server as {@code redis://host:port}. */
    default List<String> urls() {
        return Stream.of(servers().split(",")).map(server -> "redis://" + server).toList();
    }

    /** The host of the first server. */
    default String host() {
        return servers().split("[:,]")[0];
    }

    default int port() {
        return Integer.parseInt(servers().split("[:,]")[1]);
    }

    /** The server that answers "time" with its clock, in milliseconds. */
    default InetSocketAddress timeServer() {
        throw new UnsupportedOperationException();
    }

    /** Reports when the hold of the latest acquire ends, in milliseconds of either clock of {@link System}. */
    void until(long deadline);

    /** Reports the fencing token of the hold of the latest acquire. */
    void token(long token);
}
