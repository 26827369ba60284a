package org.apache.kafka.common.errors;

public class TransactionAbortedException extends ApiException { TransactionAbortedException(String m) { super(m); } }
