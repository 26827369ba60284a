package org.apache.kafka.common.errors;

public abstract class RetriableException extends ApiException {
    public RetriableException() {}
    public RetriableException(String message) { super(message); }
    public RetriableException(String message, Throwable cause) { super(message, cause); }
    public RetriableException(Throwable cause) { super(cause); }
}
