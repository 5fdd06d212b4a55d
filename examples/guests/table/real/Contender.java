import java.util.List;
import java.util.Scanner;
import picklock.Lock;
import picklock.Machine;
import picklock.Options;

/** Runs an adapter against real servers. examples/libraries/internal/contender describes the protocol. */
public record Contender(String name, String servers, List<String> keys, int leaseMillis, int permits) implements Machine {
    private static volatile String latestCall;

    @Override
    public void until(long deadline) {
        System.out.println("until " + latestCall + " " + deadline);
    }

    @Override
    public void token(long token) {
        System.out.println("token " + latestCall + " " + token);
    }

    public static void main(String[] args) throws ReflectiveOperationException {
        var adapter = Class.forName(args[0] + "$" + args[1]).asSubclass(Lock.class);
        var machine = new Contender("real", args[2], List.of(args[3]), adapter.getAnnotation(Options.class).lease(), 1);
        System.out.println("lease " + machine.leaseMillis());
        var input = new Scanner(System.in);
        Lock lock = null;
        while (input.hasNext()) {
            String command = input.next();
            String call = input.next();
            latestCall = call;
            try {
                if (command.equals("connect")) {
                    lock = adapter.getConstructor(Machine.class).newInstance(machine);
                } else if (command.equals("unlock")) {
                    lock.unlock();
                } else if (!lock.lock(Integer.MAX_VALUE, () -> System.out.println("lost " + call))) {
                    throw new IllegalStateException("taken");
                }
                System.out.println("ok");
            } catch (Exception e) {
                System.out.println("error " + e.toString().replaceAll("\\s+", " "));
            }
        }
    }
}
