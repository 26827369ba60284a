package org.apache.kafka.common;

import org.apache.kafka.common.errors.InvalidConfigurationException;

public class InvalidRecordException extends InvalidConfigurationException {
    public InvalidRecordException(String message) { super(message); }
    public InvalidRecordException(String message, Throwable cause) { super(message); initCause(cause); }
}
