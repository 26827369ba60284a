package org.apache.kafka.common.errors;

public class TransactionAbortableException extends ApiException {
    TransactionAbortableException(String m) { super(m); }
}
