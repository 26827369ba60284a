package org.apache.kafka.common.errors;

public class GroupNotEmptyException extends ApiException { public GroupNotEmptyException(String m) { super(m); } }
