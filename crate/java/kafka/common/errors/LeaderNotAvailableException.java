package org.apache.kafka.common.errors;

public class LeaderNotAvailableException extends InvalidMetadataException {
    LeaderNotAvailableException(String m) { super(m); }
}
