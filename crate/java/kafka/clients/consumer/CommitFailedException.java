package org.apache.kafka.clients.consumer;

import org.apache.kafka.common.*;

public class CommitFailedException extends KafkaException {
    CommitFailedException(String message) { super(message); }
}
