package org.apache.kafka.common.errors;

public class InvalidRequestException extends ApiException { InvalidRequestException(String m) { super(m); } }
