package picklock.shim;

import java.util.function.UnaryOperator;
import picklock.Store;

/** Sends the action "access", and waits for the event "accessed". */
record StoreClient(Node node) implements Store {
    @Override
    public String get(String key, String fallback) {
        String value = access("GET", key, "", "");
        return value.isEmpty() ? fallback : value;
    }

    @Override
    public String getLagging(String key, int lag, String fallback) {
        if (lag < 0) {
            throw Stacks.refuse("the store got the lag " + lag + ": want a number of milliseconds, 0 or more");
        }
        String value = access("GET", key, Long.toString(lag * 1000L), "");
        return value.isEmpty() ? fallback : value;
    }

    @Override
    public void put(String key, String value) {
        access("PUT", key, value, "");
    }

    @Override
    public String update(String key, UnaryOperator<String> change, String fallback) {
        while (true) {
            String old = get(key, "");
            String value = change.apply(old.isEmpty() ? fallback : old);
            if (old.equals(value) || access("SWAP", key, value, old).equals(old)) {
                return value;
            }
        }
    }

    private String access(String command, String key, String value, String expected) {
        Scheduler.checkAlive();
        if (key == null || value == null) {
            throw Stacks.refuse("the store got null: want a string as key and as value");
        }
        long id = ++node.accesses;
        Origin origin = Origin.current();
        node.send("access " + id + " " + origin.purpose() + " " + String.join(" ", command, Host.encode(key),
                Host.encode(value), Host.encode(expected), Host.encode(origin.site())));
        Scheduler.block(() -> node.accessed.containsKey(id), Scheduler.NEVER, false);
        return node.accessed.remove(id);
    }
}
