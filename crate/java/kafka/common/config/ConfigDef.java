package org.apache.kafka.common.config;

import java.util.*;
import steplog.ClientConfig;

public class ConfigDef {
    private final String kind;

    ConfigDef(String kind) { this.kind = kind; }
    public Map<String, Object> defaultValues() { return ClientConfig.defaults(kind); }
}
