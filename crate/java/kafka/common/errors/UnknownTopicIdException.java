package org.apache.kafka.common.errors;

public class UnknownTopicIdException extends InvalidMetadataException {
    public UnknownTopicIdException(String m) { super(m); }
}
