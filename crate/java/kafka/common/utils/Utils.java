// The utilities that custom partitioners and serializers use.
package org.apache.kafka.common.utils;

import java.nio.ByteBuffer;

public final class Utils {
    public static byte[] toArray(ByteBuffer buffer) { return toArray(buffer, 0, buffer.remaining()); }
    public static byte[] toArray(ByteBuffer buffer, int size) { return toArray(buffer, 0, size); }
    public static byte[] toArray(ByteBuffer buffer, int offset, int size) {
        byte[] bytes = new byte[size];
        for (int i = 0; i < size; i++) bytes[i] = buffer.get(buffer.position() + offset + i);
        return bytes;
    }
    public static byte[] toNullableArray(ByteBuffer buffer) { return buffer == null ? null : toArray(buffer); }
    public static String utf8(ByteBuffer buffer) { return utf8(toArray(buffer)); }
    public static String utf8(ByteBuffer buffer, int length) { return utf8(toArray(buffer, length)); }
    public static String utf8(ByteBuffer buffer, int offset, int length) { return utf8(toArray(buffer, offset, length)); }
    public static String utf8(byte[] bytes) { return new String(bytes); }
    public static byte[] utf8(String text) { return text.getBytes(); }
    private Utils() {}
    public static int abs(int n) { return n == Integer.MIN_VALUE ? 0 : Math.abs(n); }
    public static int toPositive(int n) { return n & 0x7fffffff; }
    public static int murmur2(byte[] data) {
        int m = 0x5bd1e995, hash = 0x9747b28c ^ data.length, whole = data.length & ~3;
        for (int i = 0; i < whole; i += 4) {
            int word = littleEndian(data, i, i + 4) * m;
            hash = (hash * m) ^ ((word ^ (word >>> 24)) * m);
        }
        if (whole < data.length) hash = (hash ^ littleEndian(data, whole, data.length)) * m;
        hash = (hash ^ (hash >>> 13)) * m;
        return hash ^ (hash >>> 15);
    }
    private static int littleEndian(byte[] data, int from, int to) {
        int word = 0;
        while (to > from) word = word << 8 | data[--to] & 0xff;
        return word;
    }
    public static void sleep(long ms) {
        try { Thread.sleep(ms); } catch (InterruptedException e) { Thread.currentThread().interrupt(); }
    }
}
