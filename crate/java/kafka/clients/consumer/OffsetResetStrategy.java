package org.apache.kafka.clients.consumer;

public enum OffsetResetStrategy { LATEST, EARLIEST, NONE; public String toString() { return name().toLowerCase(); } }
