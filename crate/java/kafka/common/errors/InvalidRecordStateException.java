package org.apache.kafka.common.errors;

public class InvalidRecordStateException extends ApiException {
    public InvalidRecordStateException(String m) { super(m); }
}
