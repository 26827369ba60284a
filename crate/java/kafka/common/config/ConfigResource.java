package org.apache.kafka.common.config;

import java.util.*;

public final class ConfigResource {
    public enum Type { GROUP, CLIENT_METRICS, BROKER_LOGGER, BROKER, TOPIC, UNKNOWN }

    private final Type type;
    private final String name;

    public ConfigResource(Type type, String name) {
        this.type = Objects.requireNonNull(type, "type should not be null");
        this.name = Objects.requireNonNull(name, "name should not be null");
    }
    public Type type() { return type; }
    public String name() { return name; }
    public boolean isDefault() { return name.isEmpty(); }
    public int hashCode() { return 31 * type.hashCode() + name.hashCode(); }
    public boolean equals(Object other) {
        return other instanceof ConfigResource it && type == it.type && name.equals(it.name);
    }
    public String toString() { return "ConfigResource(type=" + type + ", name='" + name + "')"; }
}
