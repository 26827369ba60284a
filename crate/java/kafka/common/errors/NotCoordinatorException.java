package org.apache.kafka.common.errors;

public class NotCoordinatorException extends RefreshRetriableException {
    NotCoordinatorException(String m) { super(m); }
}
