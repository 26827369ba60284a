package org.apache.kafka.common.errors;

public class UnknownServerException extends ApiException { UnknownServerException(String m) { super(m); } }
