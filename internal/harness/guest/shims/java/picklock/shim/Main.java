package picklock.shim;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Plays the client machines of picklock's runs: Main FILE CLASS SHARED. The Go package guest documents the protocol. */
public final class Main {
    private static final Map<String, Node> NODES = new HashMap<>();
    private static String mainClass;

    private Main() {}

    @SuppressWarnings("deprecation") // nothing replaces setSocketImplFactory for sockets that others construct
    public static void main(String[] arguments) throws IOException {
        Stacks.sources = Path.of(arguments[0]).getParent();
        mainClass = arguments[1];
        ClassPath.share(List.of(arguments[2].split(",")));
        Host.open();
        Processes.captureOutput();
        Socket.setSocketImplFactory(() -> new BlockingSocket(new Connection()));
        InputStream lifeline = System.in;
        System.setIn(InputStream.nullInputStream());
        nextEvent();
        Scheduler.handOver();

        lifeline.read();
        Task task = Scheduler.running;
        throw Host.die(task == null ? "" : Stacks.format(task.thread.getStackTrace()));
    }

    static void nextEvent() {
        String[] event = Host.exchange();
        String verb = event[3];
        String[] fields = Arrays.copyOfRange(event, 5, event.length);
        if (verb.equals("boot")) {
            NODES.put(event[0], new Node(fields));
        }
        Node node = verb.equals("end") ? NODES.remove(event[0]) : NODES.get(event[0]);
        Scheduler.node = node;
        node.monotonic = Long.parseLong(event[1]);
        node.wall = Long.parseLong(event[2]);
        node.site = "";
        node.printed = 0;
        apply(node, verb, Long.parseLong(event[4]), fields);
    }

    private static void apply(Node node, String verb, long id, String[] fields) {
        switch (verb) {
            case "open" -> node.connections.get((int) id).deliver(verb, "");
            case "data", "closed" -> node.connections.get((int) id).deliver(verb, fields[0]);
            case "preempt" -> node.preemptible = true;
            case "locate" -> node.locatesTimers = true;
            case "observe" -> node.observes = true;
            case "tick" -> node.ticked = node.monotonic;
            case "new" -> node.callers.put(Long.toString(id), new Caller(id, fields));
            case "newjob", "newleader" -> node.callers.put(Long.toString(id), new JobCaller(id, fields));
            case "worked" -> node.worked.put(id, fields[0]);
            case "accessed" -> node.accessed.put(id, fields.length == 0 ? "" : Host.decode(fields[0]));
            case "call" -> {
                if (node.routines == null) {
                    node.routines = new Routines(node);
                }
                Caller.named(node, fields[0]).submit(id, fields);
            }
            case "cancel" -> {
                if (fields[0].equals("now")) { // every call knows its deadline
                    node.callers.values().forEach(caller -> caller.cancel(id));
                }
            }
            case "timers" -> Host.send("latest " + node.latestTimer(id, fields.length > 0));
            case "census" -> Census.send(node);
            case "describe" -> Scheduler.spawn("main", () -> Declarations.describe(mainClass));
            case "end" -> node.ended = true;
            default -> { }
        }
    }
}
