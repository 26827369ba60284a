package org.apache.kafka.common.errors;

public class InvalidReplicationFactorException extends InvalidConfigurationException {
    InvalidReplicationFactorException(String m) { super(m); }
}
