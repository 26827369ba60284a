package org.apache.kafka.common.errors;

public class NoReassignmentInProgressException extends ApiException {
    public NoReassignmentInProgressException(String m) { super(m); }
}
