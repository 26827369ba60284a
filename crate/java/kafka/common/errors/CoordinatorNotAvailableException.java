package org.apache.kafka.common.errors;

public class CoordinatorNotAvailableException extends RefreshRetriableException {
    CoordinatorNotAvailableException(String m) { super(m); }
}
