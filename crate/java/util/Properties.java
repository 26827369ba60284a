// It iterates as the ConcurrentHashMap inside it does.
package java.util;

import java.util.concurrent.ConcurrentHashMap;

public class Properties extends Hashtable<Object, Object> {
    protected Properties defaults;

    public Properties() { this(8); }
    public Properties(int capacity) { super(new ConcurrentHashMap<Object, Object>(capacity), null); }
    public Properties(Properties defaults) { this(); this.defaults = defaults; }
    public Object setProperty(String key, String value) { return put(key, value); }
    public String getProperty(String key) {
        return map.get(key) instanceof String value ? value : defaults == null ? null : defaults.getProperty(key);
    }
    public String getProperty(String key, String other) { String v = getProperty(key); return v == null ? other : v; }
    public Set<String> stringPropertyNames() { return Collections.unmodifiableSet(addNames(new HashSet<String>())); }
    public Object clone() {
        Properties copy = new Properties(defaults);
        copy.putAll(map);
        return copy;
    }

    private Set<String> addNames(Set<String> names) {
        if (defaults != null) defaults.addNames(names);
        map.forEach((key, value) -> { if (key instanceof String name && value instanceof String) names.add(name); });
        return names;
    }
}
