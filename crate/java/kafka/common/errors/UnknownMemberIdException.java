package org.apache.kafka.common.errors;

public class UnknownMemberIdException extends ApplicationRecoverableException {
    UnknownMemberIdException(String m) { super(m); }
}
