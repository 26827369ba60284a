package org.apache.kafka.common.errors;

public class InvalidTxnStateException extends ApiException { public InvalidTxnStateException(String m) { super(m); } }
