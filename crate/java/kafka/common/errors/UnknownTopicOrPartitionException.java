package org.apache.kafka.common.errors;

public class UnknownTopicOrPartitionException extends InvalidMetadataException {
    UnknownTopicOrPartitionException(String m) { super(m); }
}
