import java.io.IOException;
import java.util.Set;

/** Nothing in this file decides who works, and its errors are ignored. */
record Surroundings(Connections db, Set<String> words, String machine, long ttl) {
    private String send(String word, Object... command) {
        try {
            return words.contains(word) ? db.call(command) : "";
        } catch (IOException e) {
            return "";
        }
    }

    void beforeLock() {
        send("metrics", "INCR", "stats:calls");
        if (send("cache", "GET", "cache:rates") == null) {
            send("cache", "SET", "cache:rates", "1.08", "PX", ttl);
        }
    }

    void refused() {
        send("metrics", "INCR", "stats:skipped");
        send("alert", "SET", "alerted:busy", machine, "PX", ttl, "NX");
    }

    void afterAcquire(String key) {
        send("info", "SET", key + ":holder", machine, "PX", ttl);
    }

    void beforeRelease(String key) {
        send("info", "DEL", key + ":holder");
    }

    void afterRelease() {
        send("metrics", "INCR", "stats:done");
        send("lastrun", "SET", "lastrun:billing", System.currentTimeMillis(), "EX", 86_400);
    }
}
