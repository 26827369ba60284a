package org.apache.kafka.common.errors;

public class RecordTooLargeException extends ApiException { RecordTooLargeException(String m) { super(m); } }
