package picklock.shim;

import java.lang.reflect.Modifier;
import java.util.List;
import picklock.shim.classfile.ClassFile;
import picklock.shim.classfile.Code;
import picklock.shim.classfile.ConstantPool;
import picklock.shim.classfile.Descriptors;
import picklock.shim.classfile.Instruction;
import picklock.shim.classfile.Member;
import picklock.shim.classfile.Op;
import picklock.shim.classfile.Patch;
import picklock.shim.classfile.Reference;

/** Changes bytecode so that it calls the hooks. */
final class Rewriter {
    /** The parts of the JDK that wait or read a clock for their callers, as prefixes. */
    private static final List<String> TIMED = List.of("java/util/concurrent/", "java/time/Clock", "java/util/Timer",
            "java/util/Date", "java/util/GregorianCalendar", "java/util/Random", "sun/util/locale/provider/Calendar");
    private static final Reference ENTER = shim("Monitors", "enter", "(Ljava/lang/Object;)V");
    private static final Reference LEAVE = shim("Monitors", "leave", "()V");

    private final ClassFile owner;
    private final Member method;
    private final Code code;

    private Rewriter(Member method) {
        this.owner = method.owner;
        this.method = method;
        this.code = method.code();
    }

    private static boolean isTimed(String name) {
        boolean loadsClasses = name.startsWith("java/util/concurrent/Concurrent");
        return hasPrefix(name, TIMED) && !loadsClasses;
    }

    static boolean hasPrefix(String name, List<String> prefixes) {
        for (String prefix : prefixes) {
            if (name.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }

    /** Whether a class of the JDK is changed. */
    static boolean concerns(String name) {
        return isTimed(name) || Hooks.OWNERS.contains(name);
    }

    static byte[] rewrite(byte[] bytes, boolean application, boolean preemptible) {
        ClassFile c = new ClassFile(bytes);
        Layout layout = application ? Layout.of(c) : null;
        boolean whole = application || c.name.startsWith("java/util/Timer");
        boolean isSliced = application && Stacks.isOwn(c.name.replace('/', '.'));
        if (whole || isTimed(c.name)) {
            redirectReferences(c.pool);
        }
        for (Member method : c.methods) {
            if (c.name.equals("sun/management/VMManagementImpl") && method.name().equals("getProcessId")) {
                Code body = method.clearCode(); // so that it can be hooked; the class is not loaded before the agent
                body.prepend(body.patch().push(0).op(Op.IRETURN));
            } else if (c.name.equals(Logging.DISCARDING)) {
                Logging.apply(method);
            }
            if (method.hasCode()) {
                new Rewriter(method).apply(whole, preemptible);
                if (isSliced) {
                    TimeSlice.apply(method.code());
                }
                if (application) {
                    StaticsRewriter.apply(layout, method); // last, because it hides the fields from the others
                }
            }
        }
        return c.toBytes();
    }

    private void apply(boolean whole, boolean preemptible) {
        if (owner.name.startsWith("io/netty/")) {
            slowIdleLoops();
        }
        if (whole || isTimed(owner.name)) {
            redirectCalls();
        }
        if (whole) {
            replaceMonitors();
            guardHandlers("java/lang/Throwable");
            guardHandlers("java/lang/Error");
        } else if (owner.name.startsWith("java/util/concurrent/")) {
            Spinning.apply(method);
            Futures.apply(method);
        }
        if (preemptible) {
            PointRewriter.apply(method);
        }
        if (Hooks.OWNERS.contains(owner.name)) {
            hookBody();
            StaticsRewriter.applyToJdk(method);
            MethodTypes.apply(method);
        }
        if ((whole || owner.name.endsWith("Thread")) && method.name().equals("run")
                && method.descriptor().equals("()V")) {
            code.prepend(code.patch().call(shim("Scheduler", "begin", "()V")));
        }
    }

    static Reference shim(String name, String method, String descriptor) {
        return new Reference("picklock/shim/" + name, method, descriptor);
    }

    /** An idle event loop of Netty has no timer. It would wake up each second, and a long timer looks like a sleep. */
    private void slowIdleLoops() {
        for (Instruction read : code.instructions()) {
            if (read.opcode() == Op.GETSTATIC && read.reference().name().equals("SCHEDULE_PURGE_INTERVAL")) {
                code.replace(read, code.patch().push(2 * Scheduler.MAX_TIMEOUT));
            }
        }
    }

    private void redirectCalls() {
        for (Instruction instruction : code.instructions()) {
            if (instruction.isCall()) {
                redirect(instruction, instruction.reference());
            }
        }
    }

    private void redirect(Instruction call, Reference called) {
        Hooks.Target hook = Hooks.forCall(called);
        if (hook != null) {
            code.replace(call, code.patch().call(hook.method()));
        } else if (called.owner().equals("java/util/SplittableRandom") && called.name().equals("<init>")
                && called.descriptor().equals("()V")) {
            code.replace(call, code.patch().call(shim("Entropy", "seedUniquifier", "()J"))
                    .call(Op.INVOKESPECIAL, new Reference(called.owner(), "<init>", "(J)V")));
        }
    }

    /** Handles method references, such as System::nanoTime. */
    private static void redirectReferences(ConstantPool pool) {
        for (int handle : pool.indexesOf(ConstantPool.METHOD_HANDLE)) {
            Hooks.Target hook = Hooks.forCall(pool.targetOfHandle(handle));
            if (hook != null) {
                pool.redirectHandle(handle, hook.method());
            }
        }
    }

    private void hookBody() {
        String forbidden = Escapes.FORBIDDEN.get(owner.name + "." + method.name());
        if (forbidden != null) {
            code.prepend(code.patch().push(forbidden).call(shim("Escapes", "forbid", "(Ljava/lang/String;)V")));
        }
        Hooks.Target hook = Hooks.forBody(method);
        if (hook == null) {
            return;
        }
        Patch call = code.patch();
        int slot = 0;
        for (String parameter : Descriptors.parameters(hook.method().descriptor())) {
            call.load(slot, parameter);
            slot += Descriptors.slots(parameter);
        }
        call.call(hook.method());
        if (hook.place() == Hook.Place.BODY) {
            String result = Descriptors.result(method.descriptor());
            if (!result.equals(Descriptors.result(hook.method().descriptor()))) {
                call.cast(result);
            }
            call.returns(result);
        } else if (hook.place() == Hook.Place.ARGUMENT) {
            String type = Descriptors.parameters(method.descriptor()).get(0);
            call.cast(type).store(1, type);
        }
        code.prependIf(code.patch().call(shim("Scheduler", "simulated", "()Z")), call);
    }

    private void replaceMonitors() {
        for (Instruction instruction : code.instructions()) {
            if (instruction.opcode() == Op.MONITORENTER) {
                code.replace(instruction, code.patch().call(ENTER));
            } else if (instruction.opcode() == Op.MONITOREXIT) {
                code.replace(instruction, code.patch().op(Op.POP).call(LEAVE));
            }
        }
        // The JIT refuses a call in a handler that covers itself, as that of a synchronized block does.
        code.removeSelfHandlers();
        if (method.is(Modifier.SYNCHRONIZED)) {
            method.access &= ~Modifier.SYNCHRONIZED;
            Patch monitor = method.is(Modifier.STATIC) ? code.patch().pushOwnClass() : code.patch().load(0);
            code.surround(monitor.call(ENTER), LEAVE);
        }
    }

    /** Keeps a catch of Throwable from surviving the end of its machine, and from hiding a failure of the shim. */
    private void guardHandlers(String type) {
        for (Instruction first : code.catchBlocks(type)) {
            code.insertBefore(first,
                    code.patch().op(Op.DUP).call(shim("Scheduler", "caught", "(Ljava/lang/Throwable;)V")));
        }
    }
}
