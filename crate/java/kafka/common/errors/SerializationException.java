package org.apache.kafka.common.errors;

import org.apache.kafka.common.*;

public class SerializationException extends KafkaException {
    public SerializationException() {}
    public SerializationException(String message) { super(message); }
    public SerializationException(String message, Throwable cause) { super(message, cause); }
    public SerializationException(Throwable cause) { super(cause); }
}
