package org.apache.kafka.common.errors;

public class ProducerFencedException extends ApplicationRecoverableException {
    public ProducerFencedException(String m) { super(m); }
}
