package org.apache.kafka.common.errors;

public class UnknownProducerIdException extends OutOfOrderSequenceException {
    public UnknownProducerIdException(String m) { super(m); }
}
