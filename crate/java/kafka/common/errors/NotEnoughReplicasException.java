package org.apache.kafka.common.errors;

public class NotEnoughReplicasException extends RetriableException {
    NotEnoughReplicasException(String m) { super(m); }
}
