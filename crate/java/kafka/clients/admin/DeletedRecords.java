package org.apache.kafka.clients.admin;

public class DeletedRecords {
    private final long lowWatermark;
    public DeletedRecords(long lowWatermark) { this.lowWatermark = lowWatermark; }
    public long lowWatermark() { return lowWatermark; }
}
