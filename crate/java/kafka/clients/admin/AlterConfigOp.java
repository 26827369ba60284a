package org.apache.kafka.clients.admin;

import steplog.*;

public class AlterConfigOp extends Described {
    public enum OpType { SET, DELETE, APPEND, SUBTRACT }

    private final ConfigEntry entry;
    private final OpType type;

    public AlterConfigOp(ConfigEntry entry, OpType type) { this.entry = entry; this.type = type; }
    public ConfigEntry configEntry() { return entry; }
    public OpType opType() { return type; }
    public String toString() { return "AlterConfigOp{opType=" + type + ", configEntry=" + entry + "}"; }
    Object fields() {
        if (type == OpType.DELETE) return Wire.list(entry.name(), null);
        if (entry.value() == null) Vm.unsupported(toString());
        return Wire.list(entry.name(), entry.value());
    }
}
