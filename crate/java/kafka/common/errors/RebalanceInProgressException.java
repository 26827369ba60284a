package org.apache.kafka.common.errors;

public class RebalanceInProgressException extends ApiException { RebalanceInProgressException(String m) { super(m); } }
