package org.apache.kafka.common.errors;

public class InvalidTimestampException extends ApiException { InvalidTimestampException(String m) { super(m); } }
