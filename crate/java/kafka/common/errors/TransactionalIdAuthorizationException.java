package org.apache.kafka.common.errors;

public class TransactionalIdAuthorizationException extends AuthorizationException {
    public TransactionalIdAuthorizationException(String m) { super(m); }
}
