package org.apache.kafka.clients.consumer;

import java.util.*;
import org.apache.kafka.common.*;

public abstract class InvalidOffsetException extends KafkaException {
    public InvalidOffsetException(String message) { super(message); }
    public abstract Set<TopicPartition> partitions();
}
