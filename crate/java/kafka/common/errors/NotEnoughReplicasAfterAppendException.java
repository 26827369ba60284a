package org.apache.kafka.common.errors;

public class NotEnoughReplicasAfterAppendException extends RetriableException {
    public NotEnoughReplicasAfterAppendException(String m) { super(m); }
}
