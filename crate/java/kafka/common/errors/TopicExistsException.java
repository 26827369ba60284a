package org.apache.kafka.common.errors;

public class TopicExistsException extends ApiException { TopicExistsException(String m) { super(m); } }
