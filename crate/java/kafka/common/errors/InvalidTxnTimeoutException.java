package org.apache.kafka.common.errors;

public class InvalidTxnTimeoutException extends ApiException { InvalidTxnTimeoutException(String m) { super(m); } }
