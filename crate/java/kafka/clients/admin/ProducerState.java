package org.apache.kafka.clients.admin;

import java.util.*;
import steplog.Wire;

public class ProducerState extends Described {
    private final Object[] fields;

    ProducerState(Object[] fields) { this.fields = fields; }
    public long producerId() { return (Long) fields[0]; }
    public int producerEpoch() { return (Integer) fields[1]; }
    public int lastSequence() { return (Integer) fields[2]; }
    public long lastTimestamp() { return (Long) fields[3]; }
    public OptionalInt coordinatorEpoch() {
        return fields[4] == null ? OptionalInt.empty() : OptionalInt.of((Integer) fields[4]);
    }
    public OptionalLong currentTransactionStartOffset() { return Wire.optionalLong(fields[5]); }
    public String toString() {
        return "ProducerState(producerId=" + producerId() + ", producerEpoch=" + producerEpoch() + ", lastSequence="
            + lastSequence() + ", lastTimestamp=" + lastTimestamp() + ", coordinatorEpoch=" + coordinatorEpoch()
            + ", currentTransactionStartOffset=" + currentTransactionStartOffset() + ")";
    }
}
