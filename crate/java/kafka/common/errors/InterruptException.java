package org.apache.kafka.common.errors;

import org.apache.kafka.common.*;

public class InterruptException extends KafkaException {
    public InterruptException(InterruptedException cause) { this(cause.toString(), cause); }
    public InterruptException(String message) { this(message, new InterruptedException()); }
    public InterruptException(String message, InterruptedException cause) {
        super(message, cause);
        Thread.currentThread().interrupt();
    }
}
