package picklock.shim;

import java.util.concurrent.atomic.AtomicBoolean;
import picklock.Job;
import picklock.JobMachine;
import picklock.Leader;
import picklock.Store;

/** A job or a leader loop, and the thread that calls it. */
final class JobCaller extends Caller implements JobMachine {
    private Object subject;

    /** Takes the fields of the event "newjob" or "newleader". */
    JobCaller(long id, String[] fields) {
        super(id, fields);
        node.isApplication = true;
    }

    private JobCaller(JobCaller first, String name) {
        super(first, name);
        subject = first.subject;
    }

    @Override
    Caller share(String name) {
        return new JobCaller(this, name);
    }

    @Override
    public void lockKeys(String... patterns) {
        for (String pattern : patterns) {
            node.send("lockkey 0 " + Host.encode(pattern));
        }
    }

    @Override
    public Store store() {
        return new StoreClient(node);
    }

    @Override
    String construct(Class<?> c) throws ReflectiveOperationException {
        node.concurrent = Handlers.isConcurrent(c);
        if (node.observes && Handlers.callsInvariant(c)) {
            node.send("called 0");
        }
        subject = Declarations.constructor(c).newInstance(this);
        return "";
    }

    @Override
    boolean invoke(Call call) throws Exception {
        switch (call.method()) {
            case "lead" -> ((Leader) subject).run();
            case "run" -> ((Job) subject).run();
            case "invariant" -> {
                return Handlers.holds(subject, call.id());
            }
            default -> Handlers.call(subject, Integer.parseInt(call.method().substring("run:".length())));
        }
        return true;
    }

    @Override
    void interrupt(long call) {
        if (!(subject instanceof Leader leader && Declarations.overridesStop(leader))) {
            super.interrupt(call);
            return;
        }
        Task stopping = Scheduler.spawn("stop", () -> {
            try {
                leader.stop();
            } catch (Exception e) {
                Threads.dispatchUncaughtException(Thread.currentThread(), e);
            }
        });
        stopping.purpose = call;
    }

    @Override
    public void work(AtomicBoolean stop) {
        if (!stop.get()) {
            perform(stop, false);
        }
    }

    @Override
    public void workInterruptibly() throws InterruptedException {
        Scheduler.checkInterrupt();
        if (!perform(new AtomicBoolean(), true)) {
            Scheduler.checkInterrupt();
        }
    }

    /** Waits for the event "worked", and reports whether that came before the application ended the work. */
    private boolean perform(AtomicBoolean stop, boolean interruptible) {
        Scheduler.checkAlive();
        long id = ++node.works;
        node.send("work " + id + " " + Scheduler.running.purpose + " " + site());
        Scheduler.block(() -> node.worked.containsKey(id) || stop.get(), Scheduler.NEVER, interruptible);
        String result = node.worked.remove(id);
        if (result == null) {
            node.send("leave " + id);
        } else if (result.equals("error")) {
            throw new WorkException();
        }
        return result != null;
    }

    @Override
    public void duty() {
        Scheduler.checkAlive();
        node.send("duty 0 " + site());
    }

    private String site() {
        return node.traced ? Host.encode(Stacks.site()) : "";
    }
}
