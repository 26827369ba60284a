package org.apache.kafka.clients.admin;

public class OffsetSpec {
    final long timestamp;
    private OffsetSpec(long timestamp) { this.timestamp = timestamp; }
    public static OffsetSpec latest() { return new OffsetSpec(-1); }
    public static OffsetSpec earliest() { return new OffsetSpec(-2); }
    public static OffsetSpec maxTimestamp() { return new OffsetSpec(-3); }
    public static OffsetSpec forTimestamp(long timestamp) { return new OffsetSpec(timestamp); }
}
