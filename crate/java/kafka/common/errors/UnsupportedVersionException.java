package org.apache.kafka.common.errors;

public class UnsupportedVersionException extends InvalidConfigurationException {
    UnsupportedVersionException(String m) { super(m); }
}
