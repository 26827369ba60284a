package org.apache.kafka.common.errors;

public class NotLeaderOrFollowerException extends InvalidMetadataException {
    NotLeaderOrFollowerException(String m) { super(m); }
}
