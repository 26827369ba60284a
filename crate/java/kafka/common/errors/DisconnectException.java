package org.apache.kafka.common.errors;

public class DisconnectException extends RetriableException { DisconnectException(String m) { super(m); } }
