package org.apache.kafka.common.utils;

import java.util.Arrays;

public class Bytes implements Comparable<Bytes> {
    private final byte[] bytes;

    public Bytes(byte[] bytes) { this.bytes = bytes; }
    public static Bytes wrap(byte[] bytes) { return bytes == null ? null : new Bytes(bytes); }
    public byte[] get() { return bytes; }
    public int hashCode() { return Arrays.hashCode(bytes); }
    public boolean equals(Object other) { return other instanceof Bytes it && Arrays.equals(bytes, it.bytes); }
    public int compareTo(Bytes other) {
        for (int i = 0; i < bytes.length && i < other.bytes.length; i++) {
            if (bytes[i] != other.bytes[i]) return (bytes[i] & 0xff) - (other.bytes[i] & 0xff);
        }
        return bytes.length - other.bytes.length;
    }
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (byte b : bytes) {
            if (b >= ' ' && b <= '~' && b != '\\') text.append((char) b);
            else text.append("\\x").append(Integer.toHexString(b & 0xff | 0x100).substring(1).toUpperCase());
        }
        return text.toString();
    }
}
