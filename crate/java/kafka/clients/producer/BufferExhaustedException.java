package org.apache.kafka.clients.producer;

import org.apache.kafka.common.errors.*;

public class BufferExhaustedException extends TimeoutException {
    public BufferExhaustedException(String message) { super(message); }
}
