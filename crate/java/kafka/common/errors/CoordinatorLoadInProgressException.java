package org.apache.kafka.common.errors;

public class CoordinatorLoadInProgressException extends RetriableException {
    CoordinatorLoadInProgressException(String m) { super(m); }
}
