package org.apache.kafka.clients.consumer;

import java.io.Serializable;
import java.util.*;

public class OffsetAndMetadata implements Serializable {
    private final long offset;
    private final Optional<Integer> leaderEpoch;
    private final String metadata;

    public OffsetAndMetadata(long offset) { this(offset, ""); }
    public OffsetAndMetadata(long offset, String metadata) { this(offset, Optional.empty(), metadata); }
    public OffsetAndMetadata(long offset, Optional<Integer> leaderEpoch, String metadata) {
        if (offset < 0) throw new IllegalArgumentException("Invalid negative offset");
        this.offset = offset;
        this.leaderEpoch = leaderEpoch.filter(epoch -> epoch >= 0);
        this.metadata = metadata == null ? "" : metadata;
    }
    public long offset() { return offset; }
    public Optional<Integer> leaderEpoch() { return leaderEpoch; }
    public String metadata() { return metadata; }
    public int hashCode() { return Objects.hash(offset, metadata, leaderEpoch); }
    public boolean equals(Object other) { return other instanceof OffsetAndMetadata && toString().equals("" + other); }
    public String toString() {
        return "OffsetAndMetadata{offset=" + offset + ", leaderEpoch=" + leaderEpoch.orElse(null) + ", metadata='"
            + metadata + "'}";
    }
}
