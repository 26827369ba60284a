package org.apache.kafka.common.errors;

public class FencedMemberEpochException extends ApiException {
    public FencedMemberEpochException(String m) { super(m); }
}
