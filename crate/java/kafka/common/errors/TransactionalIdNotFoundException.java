package org.apache.kafka.common.errors;

public class TransactionalIdNotFoundException extends ApiException {
    public TransactionalIdNotFoundException(String m) { super(m); }
}
