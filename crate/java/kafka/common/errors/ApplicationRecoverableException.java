package org.apache.kafka.common.errors;

public abstract class ApplicationRecoverableException extends ApiException {
    ApplicationRecoverableException(String m) { super(m); }
}
