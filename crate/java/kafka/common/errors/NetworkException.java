package org.apache.kafka.common.errors;

public class NetworkException extends InvalidMetadataException {
    public NetworkException() { super(null); }
    public NetworkException(String message) { super(message); }
    public NetworkException(String message, Throwable cause) { super(message); initCause(cause); }
    public NetworkException(Throwable cause) { this(cause == null ? null : cause.toString(), cause); }
}
