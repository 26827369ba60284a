package org.apache.kafka.common.errors;

public class BrokerNotAvailableException extends ApiException { BrokerNotAvailableException(String m) { super(m); } }
