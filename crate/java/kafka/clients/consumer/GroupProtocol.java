package org.apache.kafka.clients.consumer;

public enum GroupProtocol { CLASSIC, CONSUMER; public final String name = name(); }
