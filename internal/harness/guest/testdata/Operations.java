/** Prints the request of each call. */
@picklock.Options(queries = true, readWrite = true, downgrades = true, leasePerCall = true, keyPerCall = true)
public class Operations implements picklock.Lock, picklock.Queries {
    private final picklock.Machine m;

    public Operations(picklock.Machine m) {
        this.m = m;
    }

    private boolean say(String method) {
        picklock.Request r = m.request();
        System.out.println(method + " " + r.key() + " " + r.leaseMillis() + " " + r.permits());
        return true;
    }

    @Override
    public boolean lock(long wait, Runnable lost) {
        return say("lock");
    }

    @Override
    public void unlock() {
        say("unlock");
    }

    @Override
    public boolean rlock(long wait, Runnable lost) {
        return say("rlock");
    }

    @Override
    public void runlock() {
        say("runlock");
    }

    @Override
    public boolean isHeld() {
        return say("held");
    }

    @Override
    public boolean isLocked() {
        return !say("locked");
    }
}
