package org.apache.kafka.common.errors;

public class InvalidSessionTimeoutException extends ApiException {
    InvalidSessionTimeoutException(String m) { super(m); }
}
