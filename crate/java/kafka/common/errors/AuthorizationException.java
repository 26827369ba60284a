package org.apache.kafka.common.errors;

public class AuthorizationException extends InvalidConfigurationException {
    AuthorizationException(String m) { super(m); }
}
