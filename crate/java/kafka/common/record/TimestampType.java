// Whose clock a record's timestamp is from.
package org.apache.kafka.common.record;

public enum TimestampType {
    NO_TIMESTAMP_TYPE(-1, "NoTimestampType"), CREATE_TIME(0, "CreateTime"), LOG_APPEND_TIME(1, "LogAppendTime");

    public final int id;
    public final String name;

    TimestampType(int id, String name) { this.id = id; this.name = name; }
    public String toString() { return name; }
}
