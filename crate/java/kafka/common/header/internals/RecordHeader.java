package org.apache.kafka.common.header.internals;

import java.nio.ByteBuffer;
import java.util.*;
import org.apache.kafka.common.header.*;
import org.apache.kafka.common.serialization.Encoding;

public class RecordHeader implements Header {
    private final String key;
    private final byte[] value;

    public RecordHeader(String key, byte[] value) {
        this.key = Objects.requireNonNull(key, "Null header keys are not permitted");
        this.value = value;
    }
    public RecordHeader(ByteBuffer key, ByteBuffer value) {
        this(key == null ? null : new String(Encoding.remaining(key)), Encoding.remaining(value));
    }
    public String key() { return key; }
    public byte[] value() { return value; }
    public int hashCode() { return 31 * key.hashCode() + Arrays.hashCode(value); }
    public boolean equals(Object other) {
        return other instanceof RecordHeader it && key.equals(it.key) && Arrays.equals(value, it.value);
    }
    public String toString() { return "RecordHeader(key = " + key + ", value = " + Arrays.toString(value) + ")"; }
}
