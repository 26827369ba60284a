package org.apache.kafka.common.errors;

public class OffsetMetadataTooLarge extends ApiException { OffsetMetadataTooLarge(String m) { super(m); } }
