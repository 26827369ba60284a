package org.apache.kafka.common.errors;

public class AuthenticationException extends InvalidConfigurationException {
    AuthenticationException(String m) { super(m); }
}
