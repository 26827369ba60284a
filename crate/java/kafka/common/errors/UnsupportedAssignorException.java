package org.apache.kafka.common.errors;

public class UnsupportedAssignorException extends ApiException {
    public UnsupportedAssignorException(String m) { super(m); }
}
