package org.apache.kafka.common.errors;

public class KafkaStorageException extends InvalidMetadataException { KafkaStorageException(String m) { super(m); } }
