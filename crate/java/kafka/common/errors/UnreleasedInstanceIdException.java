package org.apache.kafka.common.errors;

public class UnreleasedInstanceIdException extends ApiException {
    public UnreleasedInstanceIdException(String m) { super(m); }
}
