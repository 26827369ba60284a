package org.apache.kafka.common.errors;

public class IllegalGenerationException extends ApplicationRecoverableException {
    IllegalGenerationException(String m) { super(m); }
}
