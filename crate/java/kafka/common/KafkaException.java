package org.apache.kafka.common;

public class KafkaException extends RuntimeException {
    public KafkaException() {}
    public KafkaException(String message) { super(message); }
    public KafkaException(String message, Throwable cause) { super(message, cause); }
    public KafkaException(Throwable cause) { super(cause); }
}
