package org.apache.kafka.common.errors;

public class CorruptRecordException extends RetriableException { CorruptRecordException(String m) { super(m); } }
