package org.apache.kafka.common.errors;

public class StaleMemberEpochException extends ApiException { public StaleMemberEpochException(String m) { super(m); } }
