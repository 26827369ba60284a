package org.apache.kafka.clients.admin;

import java.util.*;

public class Config {
    private final Map<String, ConfigEntry> entries = new HashMap<>();
    public Config(Collection<ConfigEntry> given) { for (ConfigEntry entry : given) entries.put(entry.name(), entry); }
    public Collection<ConfigEntry> entries() { return Collections.unmodifiableCollection(entries.values()); }
    public ConfigEntry get(String name) { return entries.get(name); }
    public int hashCode() { return entries.hashCode(); }
    public boolean equals(Object other) { return other instanceof Config it && entries.equals(it.entries); }
    public String toString() { return "Config(entries=" + entries.values() + ")"; }
}
