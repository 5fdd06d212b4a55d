package picklock.shim;

import java.lang.reflect.InvocationTargetException;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import picklock.Lock;
import picklock.Machine;
import picklock.Queries;
import picklock.Request;

/** A lock object and the thread that makes all calls to it, since locks know their owners by thread. */
class Caller implements Machine {
    /** The wait of a call without a limit: 24 days, which survives a cast to int and an addition to a clock. */
    private static final long NO_LIMIT = Integer.MAX_VALUE;

    final Node node = Scheduler.node;
    private final int leaseMillis;
    private final int permits;
    private final String servers;
    private final List<String> keys;
    private final Task task;
    private Lock lock;
    private boolean constructed;
    private Call current;
    private Asked request;
    private long latestAcquire;
    private long cancelled;

    /** The caller that has constructed the lock object, and of that, the latest of its callers to acquire. */
    private final Caller first;
    private Caller holder = this;

    record Call(long id, String method, long millis) {}

    private record Asked(Caller by, long call, List<String> keys, int leaseMillis, int permits) implements Request {
        @Override
        public void until(long deadline) {
            by.until(call, deadline);
        }
    }

    /** Takes the fields of the event "new". */
    Caller(long id, String[] fields) {
        leaseMillis = (int) ((Long.parseLong(fields[1]) + 999) / 1000);
        node.leaseMillis = leaseMillis;
        permits = Integer.parseInt(fields[2]);
        servers = fields[3];
        keys = Arrays.stream(fields).skip(4).map(Host::decode).toList();
        request = new Asked(this, id, keys, leaseMillis, 1);
        first = this;
        task = Scheduler.spawn("client-" + id, () -> {
            answer(id, () -> begin(Host.decode(fields[0])));
            serve();
        });
    }

    Caller(Caller first, String name) {
        leaseMillis = first.leaseMillis;
        permits = first.permits;
        servers = first.servers;
        keys = first.keys;
        lock = first.lock;
        constructed = first.constructed;
        this.first = first;
        task = Scheduler.spawn("client-" + name, this::serve);
    }

    /** Gives the object one more thread. */
    Caller share(String name) {
        return new Caller(this, name);
    }

    /** Finds the caller of an event "call". */
    static Caller named(Node node, String name) {
        if (!node.callers.containsKey(name)) {
            node.callers.put(name, node.callers.get(name.split("/")[0]).share(name));
        }
        return node.callers.get(name);
    }

    /** Whose hold a report is about: that of the running thread or, from any other thread, the latest. */
    private Caller reporter() {
        for (Caller caller : node.callers.values()) {
            if (caller.first == first && caller.task == Scheduler.running) {
                return caller;
            }
        }
        return holder;
    }

    /** Takes the fields of the event "call". */
    void submit(long id, String[] fields) {
        long micros = Long.parseLong(fields[2]);
        current = new Call(id, fields[1], micros < 0 ? NO_LIMIT : micros / 1000);
        List<String> asked = Arrays.stream(fields).skip(5).map(Host::decode).toList();
        request = new Asked(this, id, asked, (int) ((Long.parseLong(fields[3]) + 999) / 1000), Integer.parseInt(fields[4]));
    }

    void cancel(long id) {
        if (current != null && current.id() == id) {
            cancelled = id;
            interrupt(id);
        }
    }

    void interrupt(long call) {
        task.interrupted = true;
    }

    private void serve() {
        while (constructed && Scheduler.block(() -> current != null, Scheduler.NEVER, false)) {
            task.purpose = current.id();
            answer(current.id(), this::perform);
            current = null;
            Thread.interrupted();
        }
    }

    private void answer(long id, Callable<String> action) {
        try {
            node.send("return " + id + " " + action.call());
        } catch (Exception thrown) {
            Throwable error = thrown instanceof InvocationTargetException ? thrown.getCause() : thrown;
            if (Stacks.isDefect(error)) {
                Stacks.abort(error);
                return;
            }
            if (constructed) {
                Stacks.noteMisuse(error);
            }
            if ((!constructed || node.isApplication) && !(id == cancelled && Stacks.isInterrupt(error))) {
                Stacks.raised(id, error);
            }
            String text = error + (constructed ? "" : "\n" + Stacks.format(error.getStackTrace()));
            String result = error instanceof InterruptedException ? " cancelled " : " error ";
            node.send("return " + id + result + Host.encode(text));
        }
    }

    private String begin(String name) throws ReflectiveOperationException {
        Stacks.checkNotSpoiled();
        String members = construct(Declarations.load(name));
        constructed = true;
        return "ok " + Host.encode(members);
    }

    /** Returns the methods and properties of the new object. */
    String construct(Class<?> c) throws ReflectiveOperationException {
        lock = (Lock) c.getConstructor(Machine.class).newInstance(this);
        return Declarations.methods(lock.getClass()) + (lock.tellsLoss() ? " lost" : "");
    }

    private String perform() throws Exception {
        if (!invoke(current)) {
            return "busy ";
        }
        if (current.id() == latestAcquire) {
            first.holder = this;
        }
        return "ok ";
    }

    boolean invoke(Call call) throws Exception {
        return switch (call.method()) {
            case "lock" -> lock.lock(call.millis(), beginHold(call));
            case "rlock" -> lock.rlock(call.millis(), beginHold(call));
            case "trylock" -> lock.tryLock(beginHold(call));
            case "extend" -> lock.extend();
            case "islocked" -> ((Queries) lock).isLocked();
            case "isheld" -> ((Queries) lock).isHeld();
            case "runlock" -> {
                lock.runlock();
                yield true;
            }
            default -> {
                lock.unlock();
                yield true;
            }
        };
    }

    private Runnable beginHold(Call call) {
        latestAcquire = call.id();
        return () -> node.send("lost " + call.id());
    }

    @Override
    public Request request() {
        return reporter().request;
    }

    @Override
    public void until(long deadline) {
        until(reporter().latestAcquire, deadline);
    }

    private void until(long call, long deadline) {
        long wall = deadline * 1000 - node.wall;
        long monotonic = deadline * 1000 - node.monotonic;
        node.send("until " + call + " " + (Math.abs(wall) < Math.abs(monotonic) ? wall : monotonic));
    }

    @Override
    public void token(long token) {
        node.send("token " + reporter().latestAcquire + " " + token);
    }

    @Override
    public String name() {
        return node.name;
    }

    @Override
    public List<String> keys() {
        return keys;
    }

    @Override
    public int leaseMillis() {
        return leaseMillis;
    }

    @Override
    public int permits() {
        return permits;
    }

    @Override
    public double parameter(String name, double fallback) {
        Host.send("parameter 1000 " + Host.encode(name));
        String text = Host.exchange()[0];
        return text.equals("-") ? fallback : Double.parseDouble(text);
    }

    @Override
    public InetSocketAddress timeServer() {
        String[] address = node.timeServer.split(":");
        return new InetSocketAddress(address[0], Integer.parseInt(address[1]));
    }

    @Override
    public String servers() {
        return servers;
    }
}
