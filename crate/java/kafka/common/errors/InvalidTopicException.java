package org.apache.kafka.common.errors;

public class InvalidTopicException extends InvalidConfigurationException {
    InvalidTopicException(String m) { super(m); }
}
