package org.apache.kafka.clients.consumer.internals;

import org.apache.kafka.common.errors.RetriableException;

public class NoAvailableBrokersException extends RetriableException {}
