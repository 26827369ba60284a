package org.apache.kafka.common.errors;

public class SaslAuthenticationException extends AuthenticationException {
    public SaslAuthenticationException(String message) { super(message); }
}
