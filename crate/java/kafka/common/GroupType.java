package org.apache.kafka.common;

public enum GroupType {
    UNKNOWN, CONSUMER, CLASSIC, SHARE, STREAMS;
    public static GroupType parse(String text) {
        for (GroupType type : values()) if (type.name().equalsIgnoreCase(text)) return type;
        return UNKNOWN;
    }
    public String toString() { return name().charAt(0) + name().substring(1).toLowerCase(); }
}
