package org.apache.kafka.common.errors;

public class ShareSessionNotFoundException extends RetriableException {
    public ShareSessionNotFoundException(String m) { super(m); }
}
