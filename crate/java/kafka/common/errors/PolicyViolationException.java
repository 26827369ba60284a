package org.apache.kafka.common.errors;

public class PolicyViolationException extends ApiException { PolicyViolationException(String m) { super(m); } }
