package org.apache.kafka.common.errors;

public class InvalidOffsetException extends ApiException { InvalidOffsetException(String m) { super(m); } }
