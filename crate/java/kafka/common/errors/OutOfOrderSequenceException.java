package org.apache.kafka.common.errors;

public class OutOfOrderSequenceException extends ApiException {
    public OutOfOrderSequenceException(String m) { super(m); }
}
