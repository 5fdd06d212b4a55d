package picklock.shim;

import picklock.shim.classfile.Code;
import picklock.shim.classfile.Instruction;
import picklock.shim.classfile.Member;

/**
 * Spreads the JDK's table of method types. All classes have the same identity hash in a guest, and each machine loads
 * its own, so linking a lambda would search the types of all earlier machines.
 */
public final class MethodTypes {
    static final String OWNER = "java/lang/invoke/MethodType";

    private MethodTypes() {}

    /** Other classes keep their hash, since the table may have had their types before the agent started. */
    public static int hash(Class<?> type) {
        ClassLoader loader = type.getClassLoader();
        return loader instanceof NodeLoader machine ? type.getName().hashCode() + machine.number : type.hashCode();
    }

    static void apply(Member method) {
        if (!method.owner.name.equals(OWNER) || !method.name().equals("hashCode")) {
            return;
        }
        Code code = method.code();
        for (Instruction call : code.instructions()) {
            if (call.isCall() && call.reference().name().equals("hashCode")
                    && call.reference().descriptor().equals("()I")) {
                code.replace(call, code.patch().call(Rewriter.shim("MethodTypes", "hash", "(Ljava/lang/Class;)I")));
            }
        }
    }
}
