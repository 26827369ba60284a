package org.apache.kafka.common.errors;

public class GroupMaxSizeReachedException extends ApiException {
    public GroupMaxSizeReachedException(String m) { super(m); }
}
