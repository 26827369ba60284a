package org.apache.kafka.common.errors;

public class RecordBatchTooLargeException extends InvalidConfigurationException {
    RecordBatchTooLargeException(String m) { super(m); }
}
