// It is always on the heap and writable.
package java.nio;

import java.util.*;

public final class ByteBuffer implements Comparable<ByteBuffer> {
    private final byte[] bytes;
    private final int offset, capacity;
    private int position, limit, mark = -1;
    private ByteOrder order = ByteOrder.BIG_ENDIAN;

    private ByteBuffer(byte[] bytes, int offset, int capacity) {
        this.bytes = bytes; this.offset = offset; this.capacity = limit = capacity;
    }
    public static ByteBuffer allocate(int capacity) {
        if (capacity < 0) throw new IllegalArgumentException("capacity < 0: (" + capacity + " < 0)");
        return wrap(new byte[capacity]);
    }
    public static ByteBuffer wrap(byte[] bytes) { return new ByteBuffer(bytes, 0, bytes.length); }
    public static ByteBuffer wrap(byte[] bytes, int from, int length) {
        if (from < 0 || length < 0 || from > bytes.length - length) throw new IndexOutOfBoundsException();
        return wrap(bytes).position(from).limit(from + length);
    }
    public ByteBuffer slice() { return new ByteBuffer(bytes, offset + position, remaining()); }
    public ByteBuffer slice(int at, int length) {
        checkRange(at, length, limit);
        return new ByteBuffer(bytes, offset + at, length);
    }
    public ByteBuffer duplicate() { return new ByteBuffer(bytes, offset, capacity).set(position, limit, mark); }
    public boolean hasArray() { return true; }
    public byte[] array() { return bytes; }
    public int arrayOffset() { return offset; }
    public int capacity() { return capacity; }
    public int position() { return position; }
    public int limit() { return limit; }
    public int remaining() { return limit - position; }
    public boolean hasRemaining() { return position < limit; }
    public ByteOrder order() { return order; }
    public ByteBuffer order(ByteOrder order) { this.order = order; return this; }
    private ByteBuffer set(int position, int limit, int mark) {
        this.position = position; this.limit = limit; this.mark = mark > position ? -1 : mark;
        return this;
    }
    private static int checked(String name, int value, String maxName, int max) {
        if (value < 0) throw new IllegalArgumentException(name + " < 0: (" + value + " < 0)");
        if (value > max) throw new IllegalArgumentException(name + " > " + maxName + ": (" + value + " > " + max + ")");
        return value;
    }
    public ByteBuffer position(int to) { return set(checked("newPosition", to, "limit", limit), limit, mark); }
    public ByteBuffer limit(int to) {
        return set(Math.min(position, to), checked("newLimit", to, "capacity", capacity), mark);
    }
    public ByteBuffer flip() { return set(0, position, -1); }
    public ByteBuffer clear() { return set(0, capacity, -1); }
    public ByteBuffer rewind() { return set(0, limit, -1); }
    public ByteBuffer mark() { return set(position, limit, position); }
    public ByteBuffer reset() { if (mark < 0) throw new InvalidMarkException(); return position(mark); }
    public ByteBuffer compact() { byte[] rest = rest(); return clear().put(rest); }

    /** Returns the position before it. */
    private int advance(int size, boolean reading) {
        if (size > remaining()) throw reading ? new BufferUnderflowException() : new BufferOverflowException();
        return (position += size) - size;
    }
    /** Where the nth byte of a value is in the array, counted from the least significant. */
    private int locate(int at, int size, int n) {
        if (at < 0 || size > limit - at) throw new IndexOutOfBoundsException();
        return offset + at + (order == ByteOrder.BIG_ENDIAN ? size - 1 - n : n);
    }
    private long read(int at, int size) {
        long value = 0;
        for (int n = 0; n < size; n++) value |= (bytes[locate(at, size, n)] & 0xffL) << 8 * n;
        return value;
    }
    private ByteBuffer write(int at, int size, long value) {
        for (int n = 0; n < size; n++) bytes[locate(at, size, n)] = (byte) (value >> 8 * n);
        return this;
    }
    private byte[] rest() { return Arrays.copyOfRange(bytes, offset + position, offset + limit); }
    private static void checkRange(int from, int length, int size) {
        if (from < 0 || length < 0 || from > size - length) throw new IndexOutOfBoundsException(
            "Range [" + from + ", " + from + " + " + length + ") out of bounds for length " + size);
    }
    private ByteBuffer copy(byte[] other, int from, int length, boolean reading) {
        checkRange(from, length, other.length);
        int at = offset + advance(length, reading);
        if (reading) System.arraycopy(bytes, at, other, from, length);
        else System.arraycopy(other, from, bytes, at, length);
        return this;
    }
    public ByteBuffer get(byte[] to) { return copy(to, 0, to.length, true); }
    public ByteBuffer get(byte[] to, int from, int length) { return copy(to, from, length, true); }
    public ByteBuffer put(byte[] source) { return copy(source, 0, source.length, false); }
    public ByteBuffer put(byte[] source, int from, int length) { return copy(source, from, length, false); }
    public ByteBuffer get(int at, byte[] to) { return get(at, to, 0, to.length); }
    public ByteBuffer get(int at, byte[] to, int from, int size) { slice(at, size).get(to, from, size); return this; }
    public ByteBuffer put(int at, byte[] source) { return put(at, source, 0, source.length); }
    public ByteBuffer put(int at, byte[] source, int from, int n) { slice(at, n).put(source, from, n); return this; }
    public ByteBuffer put(int at, ByteBuffer source, int from, int n) { return put(at, source.slice(from, n).rest()); }
    public ByteBuffer put(ByteBuffer source) {
        if (source == this) throw new IllegalArgumentException("The source buffer is this buffer");
        put(source.rest());
        source.position = source.limit;
        return this;
    }
    public byte get() { return get(advance(1, true)); }
    public byte get(int at) { return (byte) read(at, 1); }
    public ByteBuffer put(byte value) { return put(advance(1, false), value); }
    public ByteBuffer put(int at, byte value) { return write(at, 1, value); }
    public char getChar() { return getChar(advance(2, true)); }
    public char getChar(int at) { return (char) read(at, 2); }
    public ByteBuffer putChar(char value) { return putChar(advance(2, false), value); }
    public ByteBuffer putChar(int at, char value) { return write(at, 2, value); }
    public short getShort() { return getShort(advance(2, true)); }
    public short getShort(int at) { return (short) read(at, 2); }
    public ByteBuffer putShort(short value) { return putShort(advance(2, false), value); }
    public ByteBuffer putShort(int at, short value) { return write(at, 2, value); }
    public int getInt() { return getInt(advance(4, true)); }
    public int getInt(int at) { return (int) read(at, 4); }
    public ByteBuffer putInt(int value) { return putInt(advance(4, false), value); }
    public ByteBuffer putInt(int at, int value) { return write(at, 4, value); }
    public long getLong() { return getLong(advance(8, true)); }
    public long getLong(int at) { return read(at, 8); }
    public ByteBuffer putLong(long value) { return putLong(advance(8, false), value); }
    public ByteBuffer putLong(int at, long value) { return write(at, 8, value); }
    public float getFloat() { return getFloat(advance(4, true)); }
    public float getFloat(int at) { return Float.intBitsToFloat(getInt(at)); }
    public ByteBuffer putFloat(float value) { return putFloat(advance(4, false), value); }
    public ByteBuffer putFloat(int at, float value) { return write(at, 4, Float.floatToRawIntBits(value)); }
    public double getDouble() { return getDouble(advance(8, true)); }
    public double getDouble(int at) { return Double.longBitsToDouble(getLong(at)); }
    public ByteBuffer putDouble(double value) { return putDouble(advance(8, false), value); }
    public ByteBuffer putDouble(int at, double value) { return write(at, 8, Double.doubleToRawLongBits(value)); }
    public int compareTo(ByteBuffer other) {
        for (int i = position, j = other.position; i < limit && j < other.limit; i++, j++) {
            if (get(i) != other.get(j)) return get(i) - other.get(j);
        }
        return remaining() - other.remaining();
    }
    public boolean equals(Object other) { return other instanceof ByteBuffer buffer && compareTo(buffer) == 0; }
    public int hashCode() {
        int hash = 1;
        for (int i = limit - 1; i >= position; i--) hash = 31 * hash + get(i);
        return hash;
    }
    public String toString() {
        return "java.nio.HeapByteBuffer[pos=" + position + " lim=" + limit + " cap=" + capacity + "]";
    }
}
