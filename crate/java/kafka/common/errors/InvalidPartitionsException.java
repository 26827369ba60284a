package org.apache.kafka.common.errors;

public class InvalidPartitionsException extends ApiException { InvalidPartitionsException(String m) { super(m); } }
