package org.apache.kafka.common.errors;

public class InconsistentGroupProtocolException extends ApiException {
    InconsistentGroupProtocolException(String m) { super(m); }
}
