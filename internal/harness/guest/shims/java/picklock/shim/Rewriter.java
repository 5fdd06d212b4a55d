package picklock.shim;

import java.util.List;
import jdk.internal.org.objectweb.asm.ClassReader;
import jdk.internal.org.objectweb.asm.ClassWriter;
import jdk.internal.org.objectweb.asm.Handle;
import jdk.internal.org.objectweb.asm.Opcodes;
import jdk.internal.org.objectweb.asm.Type;
import jdk.internal.org.objectweb.asm.tree.AbstractInsnNode;
import jdk.internal.org.objectweb.asm.tree.ClassNode;
import jdk.internal.org.objectweb.asm.tree.FieldInsnNode;
import jdk.internal.org.objectweb.asm.tree.FrameNode;
import jdk.internal.org.objectweb.asm.tree.InsnList;
import jdk.internal.org.objectweb.asm.tree.InsnNode;
import jdk.internal.org.objectweb.asm.tree.InvokeDynamicInsnNode;
import jdk.internal.org.objectweb.asm.tree.JumpInsnNode;
import jdk.internal.org.objectweb.asm.tree.LabelNode;
import jdk.internal.org.objectweb.asm.tree.LdcInsnNode;
import jdk.internal.org.objectweb.asm.tree.MethodInsnNode;
import jdk.internal.org.objectweb.asm.tree.MethodNode;
import jdk.internal.org.objectweb.asm.tree.TryCatchBlockNode;
import jdk.internal.org.objectweb.asm.tree.TypeInsnNode;
import jdk.internal.org.objectweb.asm.tree.VarInsnNode;

/** Changes bytecode so that it calls the hooks. It uses the JDK's own copy of ASM, so users need no other. */
final class Rewriter implements Opcodes {
    /** The parts of the JDK that wait or read a clock for their callers, as prefixes. */
    private static final List<String> TIMED = List.of("java/util/concurrent/", "java/time/Clock", "java/util/Timer",
            "java/util/Date", "java/util/GregorianCalendar", "java/util/Random", "sun/util/locale/provider/Calendar");

    private final ClassNode owner;
    private final MethodNode method;
    private final InsnList code;

    private Rewriter(ClassNode owner, MethodNode method) {
        this.owner = owner;
        this.method = method;
        this.code = method.instructions;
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
        ClassNode c = new ClassNode();
        new ClassReader(bytes).accept(c, 0);
        for (MethodNode method : c.methods) {
            if (c.name.equals("sun/management/VMManagementImpl") && method.name.equals("getProcessId")) {
                method.access &= ~ACC_NATIVE; // so that it can be hooked; the class is not loaded before the agent
                method.instructions = list(new InsnNode(ICONST_0), new InsnNode(IRETURN));
            }
            if (method.instructions.size() > 0) {
                new Rewriter(c, method).apply(application || c.name.startsWith("java/util/Timer"), preemptible);
            }
        }
        if (application) {
            StaticsRewriter.apply(c); // last, because it hides the fields from the PointRewriter
        }
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        c.accept(writer);
        return writer.toByteArray();
    }

    private void apply(boolean whole, boolean preemptible) {
        if (owner.name.startsWith("io/netty/")) {
            slowIdleLoops();
        } else if (owner.name.equals(Logging.DISCARDING)) {
            Logging.apply(method);
        }
        if (whole || isTimed(owner.name)) {
            redirectCalls();
        }
        if (whole) {
            replaceMonitors();
            guardHandlers();
        } else if (owner.name.startsWith("java/util/concurrent/")) {
            Spinning.apply(method);
        }
        if (preemptible) {
            PointRewriter.apply(owner, method);
        }
        if (Hooks.OWNERS.contains(owner.name)) {
            hookBody();
            StaticsRewriter.applyToJdk(owner, method);
        }
        if ((whole || owner.name.endsWith("Thread")) && method.name.equals("run") && method.desc.equals("()V")) {
            code.insert(shim("Scheduler", "begin", "()V"));
        }
    }

    static MethodInsnNode shim(String name, String method, String descriptor) {
        return new MethodInsnNode(INVOKESTATIC, "picklock/shim/" + name, method, descriptor, false);
    }

    private static MethodInsnNode invoke(Hooks.Target hook) {
        return new MethodInsnNode(INVOKESTATIC, hook.owner(), hook.name(), hook.descriptor(), false);
    }

    static InsnList list(AbstractInsnNode... instructions) {
        InsnList list = new InsnList();
        for (AbstractInsnNode instruction : instructions) {
            list.add(instruction);
        }
        return list;
    }

    /** An idle event loop of Netty wakes up once a day, not each second. */
    private void slowIdleLoops() {
        for (AbstractInsnNode instruction : code.toArray()) {
            if (instruction instanceof FieldInsnNode field && field.getOpcode() == GETSTATIC
                    && field.name.equals("SCHEDULE_PURGE_INTERVAL")) {
                code.set(field, new LdcInsnNode(86_400_000_000_000L));
            }
        }
    }

    private void redirectCalls() {
        for (AbstractInsnNode instruction : code.toArray()) {
            if (instruction instanceof MethodInsnNode call) {
                redirect(call);
            } else if (instruction instanceof InvokeDynamicInsnNode lambda) {
                redirectReferences(lambda.bsmArgs);
            }
        }
    }

    private void redirect(MethodInsnNode call) {
        String signature = call.name + call.desc;
        Hooks.Target hook = Hooks.forCall(call.owner, signature);
        if (hook != null) {
            code.set(call, invoke(hook));
        } else if (call.owner.equals("java/util/SplittableRandom") && signature.equals("<init>()V")) {
            code.insertBefore(call, shim("Entropy", "seedUniquifier", "()J"));
            call.desc = "(J)V";
        }
    }

    /** Handles method references, such as System::nanoTime. */
    private static void redirectReferences(Object[] constants) {
        for (int i = 0; i < constants.length; i++) {
            if (constants[i] instanceof Handle reference) {
                Hooks.Target hook = Hooks.forCall(reference.getOwner(), reference.getName() + reference.getDesc());
                if (hook != null) {
                    constants[i] = new Handle(H_INVOKESTATIC, hook.owner(), hook.name(), hook.descriptor(), false);
                }
            }
        }
    }

    private void hookBody() {
        String forbidden = Escapes.FORBIDDEN.get(owner.name + "." + method.name);
        if (forbidden != null) {
            code.insert(list(new LdcInsnNode(forbidden), shim("Escapes", "forbid", "(Ljava/lang/String;)V")));
        }
        Hooks.Target hook = Hooks.forBody(owner.name, method);
        if (hook == null) {
            return;
        }
        LabelNode original = new LabelNode();
        InsnList prologue = list(shim("Scheduler", "simulated", "()Z"), new JumpInsnNode(IFEQ, original));
        int slot = 0;
        for (Type parameter : Type.getArgumentTypes(hook.descriptor())) {
            prologue.add(new VarInsnNode(parameter.getOpcode(ILOAD), slot));
            slot += parameter.getSize();
        }
        prologue.add(invoke(hook));
        if (hook.place() == Hook.Place.BODY) {
            Type result = Type.getReturnType(method.desc);
            if (!result.equals(Type.getReturnType(hook.descriptor()))) {
                prologue.add(new TypeInsnNode(CHECKCAST, result.getInternalName()));
            }
            prologue.add(new InsnNode(result.getOpcode(IRETURN)));
        } else if (hook.place() == Hook.Place.ARGUMENT) {
            String type = Type.getArgumentTypes(method.desc)[0].getInternalName();
            prologue.add(list(new TypeInsnNode(CHECKCAST, type), new VarInsnNode(ASTORE, 1)));
        }
        prologue.add(original);
        if ((owner.version & 0xFFFF) >= V1_6) { // the NOP keeps this frame apart from one at the start of the body
            prologue.add(list(new FrameNode(F_SAME, 0, null, 0, null), new InsnNode(NOP)));
        }
        code.insert(prologue);
    }

    private static MethodInsnNode enter() {
        return shim("Monitors", "enter", "(Ljava/lang/Object;)V");
    }

    private static MethodInsnNode leave() {
        return shim("Monitors", "leave", "()V");
    }

    private void replaceMonitors() {
        boolean isSynchronized = (method.access & ACC_SYNCHRONIZED) != 0;
        for (AbstractInsnNode instruction : code.toArray()) {
            int opcode = instruction.getOpcode();
            if (opcode == MONITORENTER) {
                code.set(instruction, enter());
            } else if (opcode == MONITOREXIT) {
                code.insertBefore(instruction, new InsnNode(POP));
                code.set(instruction, leave());
            } else if (isSynchronized && opcode >= IRETURN && opcode <= RETURN) {
                code.insertBefore(instruction, leave());
            }
        }
        // The JIT refuses a call in a handler that covers itself, as that of a synchronized block does.
        for (TryCatchBlockNode block : List.copyOf(method.tryCatchBlocks)) {
            if (block.type == null && block.start == block.handler) {
                method.tryCatchBlocks.remove(block);
            }
        }
        if (isSynchronized) {
            wrapInMonitor();
        }
    }

    private void wrapInMonitor() {
        method.access &= ~ACC_SYNCHRONIZED;
        AbstractInsnNode monitor = new VarInsnNode(ALOAD, 0);
        if ((method.access & ACC_STATIC) != 0) {
            monitor = new LdcInsnNode(Type.getObjectType(owner.name));
            owner.version = Math.max(owner.version & 0xFFFF, V1_5); // the first with class constants
        }
        LabelNode start = new LabelNode();
        LabelNode handler = new LabelNode();
        code.insert(list(monitor, enter(), start));
        code.add(handler);
        if ((owner.version & 0xFFFF) >= V1_6) {
            code.add(new FrameNode(F_FULL, 0, new Object[0], 1, new Object[] {"java/lang/Throwable"}));
        }
        code.add(list(leave(), new InsnNode(ATHROW)));
        method.tryCatchBlocks.add(new TryCatchBlockNode(start, handler, handler, null));
    }

    /** Keeps a catch of Throwable from surviving the end of its machine, and from hiding a failure of the shim. */
    private void guardHandlers() {
        for (TryCatchBlockNode block : method.tryCatchBlocks) {
            if ("java/lang/Throwable".equals(block.type) || "java/lang/Error".equals(block.type)) {
                AbstractInsnNode first = block.handler;
                while (first.getOpcode() < 0) {
                    first = first.getNext();
                }
                code.insertBefore(first, list(new InsnNode(DUP),
                        shim("Scheduler", "caught", "(Ljava/lang/Throwable;)V")));
            }
        }
    }
}
