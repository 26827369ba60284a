package org.apache.kafka.common.errors;

public class InvalidProducerEpochException extends ApplicationRecoverableException {
    public InvalidProducerEpochException(String m) { super(m); }
}
