package org.apache.kafka.clients.consumer;

import java.util.*;

public final class OffsetAndTimestamp {
    private final long offset, timestamp;
    private final Optional<Integer> leaderEpoch;

    public OffsetAndTimestamp(long offset, long timestamp) { this(offset, timestamp, Optional.empty()); }
    public OffsetAndTimestamp(long offset, long timestamp, Optional<Integer> leaderEpoch) {
        if (offset < 0) throw new IllegalArgumentException("Invalid negative offset");
        if (timestamp < 0) throw new IllegalArgumentException("Invalid negative timestamp");
        this.offset = offset; this.timestamp = timestamp; this.leaderEpoch = leaderEpoch;
    }
    public long offset() { return offset; }
    public long timestamp() { return timestamp; }
    public Optional<Integer> leaderEpoch() { return leaderEpoch; }
    public int hashCode() { return Objects.hash(timestamp, offset, leaderEpoch); }
    public boolean equals(Object other) { return other instanceof OffsetAndTimestamp && toString().equals("" + other); }
    public String toString() {
        return "(timestamp=" + timestamp + ", leaderEpoch=" + leaderEpoch.orElse(null) + ", offset=" + offset + ")";
    }
}
