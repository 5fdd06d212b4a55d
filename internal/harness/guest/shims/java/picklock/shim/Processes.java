package picklock.shim;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.OutputStream;
import java.io.PrintStream;

/** The identity, output and end of a simulated process. */
public final class Processes {
    private static final String RUNTIME = "java/lang/Runtime";
    private static final int MAX_OUTPUT = 64 << 10; // bytes of a step, and of a line

    private Processes() {}

    private static final class Output extends OutputStream {
        @Override
        public void write(int b) {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            Node node = Scheduler.node;
            if (!Scheduler.simulated() || !node.traced) {
                return;
            }
            for (int i = offset; i < offset + length && node.printed < MAX_OUTPUT; i++) {
                boolean isLast = ++node.printed == MAX_OUTPUT;
                if (bytes[i] != '\n') {
                    node.outputLine.write(bytes[i]);
                }
                if (bytes[i] == '\n' || isLast || node.outputLine.size() == MAX_OUTPUT) {
                    node.send("log 0 " + Host.HEX.formatHex(node.outputLine.toByteArray()));
                    node.outputLine.reset();
                }
                if (isLast) {
                    node.send("log 0 " + Host.encode("(further output omitted)"));
                }
            }
        }
    }

    static void captureOutput() {
        System.setOut(new PrintStream(new Output(), true, UTF_8));
        System.setErr(System.out);
    }

    @Hook(value = "java/lang/ProcessHandleImpl", receiver = true)
    public static long pid(Object process) {
        return Scheduler.node.pid;
    }

    @Hook(value = "sun/management/VMManagementImpl", receiver = true)
    public static String getVmId(Object management) {
        return Scheduler.node.pid + "@" + Scheduler.node.hostname;
    }

    /** Code that is older than ProcessHandle calls it by reflection. */
    @Hook(value = "sun/management/VMManagementImpl", receiver = true)
    public static int getProcessId(Object management) {
        return (int) Scheduler.node.pid;
    }

    @Hook(value = RUNTIME, receiver = true)
    public static void exit(Runtime runtime, int status) {
        Error killed = Stacks.stop("abort 0 exit", "System.exit(" + status + ")");
        Scheduler.node.ended = true; // the run of a job goes on, and must see nothing of a finally block
        throw killed;
    }

    @Hook(value = RUNTIME, receiver = true)
    public static void halt(Runtime runtime, int status) {
        exit(runtime, status);
    }

    /** Does nothing: machines crash, they never exit. */
    @Hook(value = RUNTIME, receiver = true)
    public static void addShutdownHook(Runtime runtime, Thread hook) {}
}
