package org.apache.kafka.clients.consumer;

public enum AcknowledgeType {
    ACCEPT, RELEASE, REJECT, RENEW;
    public final byte id = (byte) (ordinal() + 1);
    public String toString() { return name().toLowerCase(); }
}
