package picklock.shim.classfile;

import java.util.Arrays;

/** Writes big-endian numbers. */
final class Output {
    byte[] data = new byte[32];
    int length;

    private void reserve(int more) {
        if (length + more > data.length) {
            data = Arrays.copyOf(data, 2 * length + more);
        }
    }

    Output u1(int value) {
        reserve(1);
        data[length++] = (byte) value;
        return this;
    }

    Output u2(int value) {
        return u1(value >> 8).u1(value);
    }

    Output u4(int value) {
        return u2(value >> 16).u2(value);
    }

    Output bytes(byte[] source, int from, int to) {
        reserve(to - from);
        System.arraycopy(source, from, data, length, to - from);
        length += to - from;
        return this;
    }

    Output bytes(byte[] source) {
        return bytes(source, 0, source.length);
    }

    byte[] toBytes() {
        return Arrays.copyOf(data, length);
    }
}
