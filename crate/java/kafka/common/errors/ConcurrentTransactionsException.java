package org.apache.kafka.common.errors;

public class ConcurrentTransactionsException extends RetriableException {
    public ConcurrentTransactionsException(String m) { super(m); }
}
