package org.apache.kafka.common.errors;

public class TimeoutException extends RetriableException {
    public TimeoutException() {}
    public TimeoutException(String message) { super(message); }
    public TimeoutException(String message, Throwable cause) { super(message, cause); }
    public TimeoutException(Throwable cause) { super(cause); }
}
