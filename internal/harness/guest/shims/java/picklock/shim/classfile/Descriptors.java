package picklock.shim.classfile;

import java.util.ArrayList;
import java.util.List;

/** Takes apart the descriptors of methods and types, such as {@code (JLjava/lang/String;)V}. */
public final class Descriptors {
    private Descriptors() {}

    public static List<String> parameters(String method) {
        List<String> types = new ArrayList<>();
        for (int start = 1, end = 1; method.charAt(start) != ')'; start = end) {
            while (method.charAt(end) == '[') {
                end++;
            }
            end = 1 + (method.charAt(end) == 'L' ? method.indexOf(';', end) : end);
            types.add(method.substring(start, end));
        }
        return types;
    }

    public static String result(String method) {
        return method.substring(method.lastIndexOf(')') + 1);
    }

    public static int slots(String type) {
        return type.equals("J") || type.equals("D") ? 2 : 1;
    }

    /** Takes the descriptor of a class or an array. */
    public static String internalName(String type) {
        return type.startsWith("L") ? type.substring(1, type.length() - 1) : type;
    }
}
