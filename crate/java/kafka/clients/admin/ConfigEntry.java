package org.apache.kafka.clients.admin;

import java.util.*;

public class ConfigEntry extends Described {
    public enum ConfigType { UNKNOWN, BOOLEAN, STRING, INT, SHORT, LONG, DOUBLE, LIST, CLASS, PASSWORD }
    public enum ConfigSource {
        DYNAMIC_TOPIC_CONFIG(1), DYNAMIC_BROKER_LOGGER_CONFIG(6), DYNAMIC_BROKER_CONFIG(2),
            DYNAMIC_DEFAULT_BROKER_CONFIG(3),
        DYNAMIC_CLIENT_METRICS_CONFIG(7), DYNAMIC_GROUP_CONFIG(8), STATIC_BROKER_CONFIG(4), DEFAULT_CONFIG(5),
            UNKNOWN(0);

        private final int code;
        ConfigSource(int code) { this.code = code; }
    }

    private final String name, value;
    private ConfigSource source = ConfigSource.UNKNOWN;
    private ConfigType type = ConfigType.UNKNOWN;
    private boolean isSensitive, isReadOnly;
    private String documentation;

    public ConfigEntry(String name, String value) {
        this.name = Objects.requireNonNull(name, "name should not be null");
        this.value = value;
    }
    public ConfigEntry(String name, String value, ConfigSource source, boolean isSensitive, boolean isReadOnly,
        List<?> synonyms, ConfigType type, String documentation) {
        this(name, value);
        this.documentation = documentation;
        this.source = source; this.isSensitive = isSensitive; this.isReadOnly = isReadOnly; this.type = type;
    }
    ConfigEntry(Object[] it) {
        this((String) it[0], (String) it[1]);
        for (ConfigSource known : ConfigSource.values()) if (it[2].equals(known.code)) source = known;
        isSensitive = (Boolean) it[3]; isReadOnly = (Boolean) it[4]; type = ConfigType.values()[(Integer) it[5]];
    }
    public String name() { return name; }
    public String value() { return value; }
    public ConfigSource source() { return source; }
    public ConfigType type() { return type; }
    public String documentation() { return documentation; }
    public boolean isDefault() { return source == ConfigSource.DEFAULT_CONFIG; }
    public boolean isSensitive() { return isSensitive; }
    public boolean isReadOnly() { return isReadOnly; }
    public String toString() {
        return "ConfigEntry(name=" + name + ", value=" + (isSensitive ? "Redacted" : value) + ", source=" + source
            + ", isSensitive=" + isSensitive + ", isReadOnly=" + isReadOnly + ", synonyms=[], type=" + type
            + ", documentation=" + documentation + ")";
    }
}
