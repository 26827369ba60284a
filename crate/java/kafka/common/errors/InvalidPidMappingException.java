package org.apache.kafka.common.errors;

public class InvalidPidMappingException extends ApplicationRecoverableException {
    public InvalidPidMappingException(String m) { super(m); }
}
