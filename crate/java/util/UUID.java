// A random one draws from the run's seed.
package java.util;

import java.io.Serializable;
import steplog.Vm;

public final class UUID implements Serializable, Comparable<UUID> {
    private final long high, low;

    public UUID(long high, long low) { this.high = high; this.low = low; }
    public static UUID randomUUID() { return new UUID(Vm.random() & ~0xf000L | 0x4000, Vm.random() >>> 2 | 1L << 63); }
    public static UUID fromString(String text) {
        if (text.length() > 36) throw new IllegalArgumentException("UUID string too large");
        String[] parts = text.split("-", -1);
        if (parts.length != 5) throw new IllegalArgumentException("Invalid UUID string: " + text);
        long high = field(parts[0], 32) << 32 | field(parts[1], 16) << 16 | field(parts[2], 16);
        return new UUID(high, field(parts[3], 16) << 48 | field(parts[4], 48));
    }
    private static long field(String hex, int bits) {
        return Long.parseLong(hex, 0, hex.length(), 16) & ~(-1L << bits);
    }
    public long getMostSignificantBits() { return high; }
    public long getLeastSignificantBits() { return low; }
    public int version() { return (int) high >> 12 & 15; }
    public int compareTo(UUID id) { return high != id.high ? Long.compare(high, id.high) : Long.compare(low, id.low); }
    public boolean equals(Object other) { return other instanceof UUID id && compareTo(id) == 0; }
    public int hashCode() { return Long.hashCode(high ^ low); }
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < 32; i++) {
            if (i >= 8 && i <= 20 && i % 4 == 0) text.append('-');
            text.append(Character.forDigit((int) ((i < 16 ? high : low) >> 60 - 4 * i) & 15, 16));
        }
        return text.toString();
    }
}
