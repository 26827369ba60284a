package org.apache.kafka.common;

import java.nio.ByteBuffer;
import java.util.*;

public class Uuid {
    private final long high, low;

    public Uuid(long high, long low) { this.high = high; this.low = low; }
    public long getMostSignificantBits() { return high; }
    public long getLeastSignificantBits() { return low; }
    public int hashCode() { return Long.hashCode(high ^ low); }
    public boolean equals(Object other) { return other instanceof Uuid it && high == it.high && low == it.low; }
    public String toString() {
        byte[] bytes = ByteBuffer.allocate(16).putLong(high).putLong(low).array();
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
    public static Uuid randomUuid() {
        UUID random = UUID.randomUUID();
        Uuid id = new Uuid(random.getMostSignificantBits(), random.getLeastSignificantBits());
        return id.toString().startsWith("-") ? randomUuid() : id;
    }
}
