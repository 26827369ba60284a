package org.apache.kafka.common.errors;

public class InvalidReplicaAssignmentException extends ApiException {
    InvalidReplicaAssignmentException(String m) { super(m); }
}
