package picklock.shim;

import static picklock.shim.Rewriter.shim;

import java.lang.reflect.Modifier;
import java.util.Map;
import picklock.shim.classfile.ClassFile;
import picklock.shim.classfile.Code;
import picklock.shim.classfile.Descriptors;
import picklock.shim.classfile.Instruction;
import picklock.shim.classfile.Member;
import picklock.shim.classfile.Op;
import picklock.shim.classfile.Patch;
import picklock.shim.classfile.Reference;

/** Changes bytecode so that it keeps the static fields of shared classes in {@link Statics}. */
final class StaticsRewriter {
    static final String FIELD = "java/lang/reflect/Field";
    static final String ANNOTATION = "sun/reflect/annotation/AnnotationInvocationHandler";

    private static final Reference INITIALIZE = shim("Statics", "initialize", "(I)V");
    private static final Reference GET = shim("Statics", "get", "(I)Ljava/lang/Object;");
    private static final Reference PUT = shim("Statics", "put", "(Ljava/lang/Object;I)V");

    private static final Map<String, Box> BOXES = Map.of(
            "Z", new Box("java/lang/Boolean", "booleanValue"), "C", new Box("java/lang/Character", "charValue"),
            "B", new Box("java/lang/Byte", "byteValue"), "S", new Box("java/lang/Short", "shortValue"),
            "I", new Box("java/lang/Integer", "intValue"), "J", new Box("java/lang/Long", "longValue"),
            "F", new Box("java/lang/Float", "floatValue"), "D", new Box("java/lang/Double", "doubleValue"));

    private record Box(String name, String getter) {}

    private StaticsRewriter() {}

    /** For a method of the application or its libraries. */
    static void apply(Layout own, Member method) {
        Code code = method.code();
        for (Instruction instruction : code.instructions()) {
            switch (instruction.opcode()) {
                case Op.GETSTATIC, Op.PUTSTATIC -> redirectAccess(own, code, instruction);
                case Op.NEW -> initializeBeforeArguments(code, instruction);
                case Op.INVOKESTATIC -> initializeAfterForName(code, instruction);
                default -> { }
            }
        }
        if (own.hasInitializer && method.name().equals("<clinit>")) {
            method.rename(Statics.INITIALIZER);
            method.access = Modifier.PRIVATE | Modifier.STATIC | Member.SYNTHETIC;
            if (Modifier.isInterface(method.owner.access)) {
                method.owner.requireVersion(ClassFile.JAVA_8);
            }
        } else if (own.runsInitializers() && (method.name().equals("<init>") || method.is(Modifier.STATIC))) {
            code.prepend(code.patch().push(own.number).call(INITIALIZE));
        }
    }

    /** The constructor initializes its class, which is too late if computing an argument can have an effect. */
    private static void initializeBeforeArguments(Code code, Instruction creation) {
        Instruction next = creation.next();
        while (next.opcode() == Op.DUP || next.opcode() <= Op.ALOAD_3) { // constants and variables
            next = next.next();
        }
        if (next.opcode() != Op.INVOKESPECIAL || !next.reference().name().equals("<init>")) {
            Layout created = Layout.of(creation.type());
            if (created != null && created.runsInitializers()) {
                code.insertAfter(creation, code.patch().push(created.number).call(INITIALIZE));
            }
        }
    }

    private static void initializeAfterForName(Code code, Instruction call) {
        Reference called = call.reference();
        if (called.owner().equals("java/lang/Class") && called.name().equals("forName")
                && called.descriptor().startsWith("(Ljava/lang/String;)")) {
            code.insertAfter(call,
                    code.patch().call(shim("Reflection", "initialized", "(Ljava/lang/Class;)Ljava/lang/Class;")));
        }
    }

    private static void redirectAccess(Layout own, Code code, Instruction access) {
        Reference field = access.reference();
        Layout through = field.owner().equals(own.name) ? own : Layout.of(field.owner());
        Layout declaring = through == null ? null : through.declaring(field.name());
        int address = declaring == null ? -1 : declaring.address(field.name());
        if (address < 0) {
            return;
        }
        String type = field.descriptor();
        Box box = BOXES.get(type);
        Patch patch = code.patch();
        if (access.opcode() == Op.PUTSTATIC) {
            if (box != null) {
                patch.call(new Reference(box.name(), "valueOf", "(" + type + ")L" + box.name() + ";"));
            }
            patch.push(address).call(PUT);
        } else if (box == null) {
            patch.push(address).call(GET).cast(visibleTo(own, type));
        } else {
            patch.push(address).call(GET).cast("L" + box.name() + ";")
                    .call(Op.INVOKEVIRTUAL, new Reference(box.name(), box.getter(), "()" + type));
        }
        code.replace(access, patch);
    }

    /** A class may read a field of a type that it may not cast to. It can then use only a superclass of that. */
    private static String visibleTo(Layout reader, String type) {
        String name = Descriptors.internalName(type);
        boolean foreign = type.startsWith("L") && !ClassPath.packageOf(name).equals(ClassPath.packageOf(reader.name));
        Layout layout = foreign ? Layout.of(name) : null;
        return layout == null || layout.isPublic ? type : visibleTo(reader, "L" + layout.superName + ";");
    }

    /** For the two classes of the JDK through which {@link Reflection} reads and writes fields. */
    static void applyToJdk(Member method) {
        Code code = method.code();
        if (method.owner.name.equals(ANNOTATION) && method.name().equals("invoke")) {
            for (Instruction instruction : code.instructions()) {
                if (instruction.opcode() == Op.ARETURN) {
                    code.insertBefore(instruction, code.patch()
                            .call(shim("Reflection", "ownConstants", "(Ljava/lang/Object;)Ljava/lang/Object;")));
                }
            }
        } else if (method.owner.name.equals(FIELD) && method.is(Modifier.PUBLIC)
                && method.descriptor().startsWith("(Ljava/lang/Object;") && !method.name().equals("equals")) {
            redirectAccessor(method);
        }
    }

    /** Field.getLong and the like call their namesakes in Array, which convert and reject values in the same way. */
    private static void redirectAccessor(Member method) {
        String field = "L" + FIELD + ";";
        String result = Descriptors.result(method.descriptor());
        String value = result.equals("V") ? Descriptors.parameters(method.descriptor()).get(1) : "";
        Reference onArray =
                new Reference("java/lang/reflect/Array", method.name(), "(Ljava/lang/Object;I" + value + ")" + result);
        Code code = method.code();
        Patch body = code.patch().load(0).call(shim("Reflection", "toArray", "(" + field + ")Ljava/lang/Object;"));
        if (value.isEmpty()) {
            body.push(0).call(onArray);
        } else {
            body.op(Op.DUP).push(0).load(2, value).call(onArray)
                    .load(0).call(shim("Reflection", "fromArray", "(Ljava/lang/Object;" + field + ")V"));
        }
        code.prependIf(code.patch().load(0).call(shim("Reflection", "isKept", "(" + field + ")Z")),
                body.returns(result));
    }
}
