package org.apache.kafka.common;

public enum IsolationLevel {
    READ_UNCOMMITTED, READ_COMMITTED;
    public byte id() { return (byte) ordinal(); }
    public String toString() { return name().toLowerCase(); }
}
