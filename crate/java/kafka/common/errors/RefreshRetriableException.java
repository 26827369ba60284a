package org.apache.kafka.common.errors;

public abstract class RefreshRetriableException extends RetriableException {
    RefreshRetriableException() {}
    RefreshRetriableException(String m) { super(m); }
}
