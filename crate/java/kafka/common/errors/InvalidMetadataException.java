package org.apache.kafka.common.errors;

public abstract class InvalidMetadataException extends RefreshRetriableException {
    protected InvalidMetadataException() {}
    protected InvalidMetadataException(String m) { super(m); }
}
