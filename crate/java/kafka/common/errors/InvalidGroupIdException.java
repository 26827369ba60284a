package org.apache.kafka.common.errors;

public class InvalidGroupIdException extends ApiException { InvalidGroupIdException(String m) { super(m); } }
