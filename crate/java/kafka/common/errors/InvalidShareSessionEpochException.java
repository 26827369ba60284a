package org.apache.kafka.common.errors;

public class InvalidShareSessionEpochException extends RetriableException {
    public InvalidShareSessionEpochException(String m) { super(m); }
}
