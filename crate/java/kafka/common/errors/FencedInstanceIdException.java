package org.apache.kafka.common.errors;

public class FencedInstanceIdException extends ApplicationRecoverableException {
    FencedInstanceIdException(String m) { super(m); }
}
