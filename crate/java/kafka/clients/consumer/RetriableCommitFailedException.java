package org.apache.kafka.clients.consumer;

import org.apache.kafka.common.errors.RetriableException;

public class RetriableCommitFailedException extends RetriableException {
    RetriableCommitFailedException(String message) { super(message); }
}
