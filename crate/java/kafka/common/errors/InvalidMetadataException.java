package org.apache.kafka.common.errors;

public abstract class InvalidMetadataException extends RefreshRetriableException {
    protected InvalidMetadataException(String m) { super(m); }
}
