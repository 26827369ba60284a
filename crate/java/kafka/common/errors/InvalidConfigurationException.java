package org.apache.kafka.common.errors;

public class InvalidConfigurationException extends ApiException {
    InvalidConfigurationException(String m) { super(m); }
}
