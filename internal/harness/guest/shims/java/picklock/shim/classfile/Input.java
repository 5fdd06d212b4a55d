package picklock.shim.classfile;

import java.util.Arrays;

/** Reads big-endian numbers. It is much faster than a ByteBuffer in a JVM that has just started. */
final class Input {
    final byte[] data;
    int position;

    Input(byte[] data, int position) {
        this.data = data;
        this.position = position;
    }

    int u1() {
        return data[position++] & 0xFF;
    }

    int u2() {
        return u1() << 8 | u1();
    }

    int u4() {
        return u2() << 16 | u2();
    }

    void skip(int length) {
        position += length;
    }

    byte[] bytes(int length) {
        if (length < 0 || length > data.length - position) {
            throw new IllegalArgumentException("the class file is truncated");
        }
        position += length;
        return Arrays.copyOfRange(data, position - length, position);
    }
}
