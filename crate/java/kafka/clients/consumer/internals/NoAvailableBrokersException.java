package org.apache.kafka.clients.consumer.internals;

import org.apache.kafka.common.errors.InvalidMetadataException;

public class NoAvailableBrokersException extends InvalidMetadataException {}
