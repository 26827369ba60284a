package org.apache.kafka.common.errors;

public class GroupIdNotFoundException extends ApiException { public GroupIdNotFoundException(String m) { super(m); } }
