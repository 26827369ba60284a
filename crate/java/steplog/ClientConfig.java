// A client's configuration: the types of its values, and its plugins. The Rust clients validate the rest.
package steplog;

import java.lang.reflect.InvocationTargetException;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.InterruptException;
import org.slf4j.LoggerFactory;

public final class ClientConfig {
    private static final String ASSIGNORS = "partition.assignment.strategy";
    private final String kind;
    private final Map<String, Object> originals, parsed = new HashMap<>();
    private final Map<String, String> forwarded = new LinkedHashMap<>();
    private final Set<String> unknown;

    /** `pluginKeys` are not forwarded to the Rust client. */
    ClientConfig(String kind, Map<String, Object> originals, String... pluginKeys) {
        this.kind = kind;
        this.originals = new HashMap<>(originals);
        unknown = new TreeSet<>(originals.keySet());
        // The program's own values must be valid, as on a JVM, even where the experiment replaces them.
        read(pluginKeys);
        Object[] fixed = Channel.fixedSettings();
        for (Object setting : fixed) this.originals.put((String) Wire.at(setting, 0), Wire.at(setting, 1));
        if (fixed.length > 0) read(pluginKeys);
    }
    private void read(String[] pluginKeys) {
        boolean ignoresSecurity = originals.get("security.protocol") instanceof String protocol
            && protocol.trim().toUpperCase().matches("SSL|SASL_SSL|SASL_PLAINTEXT") && Channel.ignoresSecurity();
        for (Object key : Channel.knownKeys(kind)) {
            String name = (String) Wire.at(key, 0);
            unknown.remove(name);
            if (ignoresSecurity && name.matches("(security|sasl|ssl)[.].*")) continue;
            if (originals.get(name) == null) {
                boolean isOptional = Wire.at(key, 2) == null && !name.equals("bootstrap.servers");
                if (originals.containsKey(name) && !isOptional) Vm.unsupported("null as the value of " + name);
                continue;
            }
            Object value = parse(name, (String) Wire.at(key, 1), originals.get(name));
            if (value instanceof List<?> items && items.contains("")) {
                throw new ConfigException("Configuration '" + name + "' values must not be empty.");
            }
            if (Arrays.asList(pluginKeys).contains(name)) parsed.put(name, value);
            else forwarded.put(name, text(value));
        }
        // Kafka validates all values before its constructor loads a class. Only that constructor wraps its exceptions.
        Object[] error = Channel.validate(kind, Wire.ofStrings(withKnownAssignor()));
        RuntimeException failure = error == null ? null : KafkaErrors.of(error);
        if (failure != null && failure.getCause() == null) throw failure;
        checkClasses("metric.reporters", "common.metrics.JmxReporter", "Class %s cannot be found");
        checkClasses(ASSIGNORS,
            "clients.consumer.(Range|RoundRobin|(Cooperative)?Sticky)Assignor",
            "%s ClassNotFoundException exception occurred");
        if (failure != null) throw constructionFailed(kind, failure.getCause());
    }
    /** The settings to validate. The Rust client would report an unknown assignor as an invalid value. */
    private Map<String, String> withKnownAssignor() {
        if (forwarded.getOrDefault(ASSIGNORS, "").isBlank()) return forwarded;
        Map<String, String> settings = new HashMap<>(forwarded);
        settings.put(ASSIGNORS, "org.apache.kafka.clients.consumer.RangeAssignor");
        return settings;
    }
    /** The library lacks the interfaces of these plugins, so only Kafka's own can exist. */
    private void checkClasses(String key, String kafkas, String ifMissing) {
        for (String name : split(forwarded.getOrDefault(key, ""))) {
            if (name.matches("org.apache.kafka." + kafkas)) continue;
            if (Vm.findPlugin(name) >= 0) Vm.unsupported(name + " in " + key);
            Throwable cause = new ClassNotFoundException(name);
            throw constructionFailed(kind, new KafkaException(ifMissing.formatted(name), cause));
        }
    }
    static KafkaException constructionFailed(String kind, Throwable cause) {
        String client = kind.equals("share-consumer") ? "Kafka share consumer" : "kafka " + kind;
        return new KafkaException(
            kind.equals("admin") ? "Failed to create new KafkaAdminClient" : "Failed to construct " + client, cause);
    }
    String get(String key) { return forwarded.get(key); }
    /** Plugins see it too. */
    void setClientId(String id) { forwarded.put("client.id", id); }
    /** Unlike Kafka, it accepts the keys of other clients silently, because listings share one Properties. */
    Channel open(Class<?> keys) {
        for (String other : List.of("producer", "consumer", "admin")) {
            if (!unknown.isEmpty()) for (Object key : Channel.knownKeys(other)) unknown.remove(Wire.at(key, 0));
        }
        String unused = "These configurations '{}' were supplied but are not used yet.";
        if (!unknown.isEmpty()) LoggerFactory.getLogger(keys).info(unused, unknown);
        return new Channel(kind, Wire.ofStrings(forwarded));
    }
    /** Kafka only logs what an interceptor, or a callback on its own thread, throws. */
    static void warn(Object source, Exception thrown) {
        String what = source instanceof ProducerInterceptor || source instanceof ConsumerInterceptor ? "interceptor"
            : "user-provided";
        LoggerFactory.getLogger("org.apache.kafka.clients").warn("Error executing {} callback", what, thrown);
    }

    static Map<String, Object> toMap(Properties properties) {
        for (Object key : properties.keySet()) {
            if (!(key instanceof String)) throw new ConfigException("One or more keys is not a string.");
        }
        Map<String, Object> map = new HashMap<>();
        for (String key : properties.stringPropertyNames()) map.put(key, properties.getProperty(key));
        for (Object key : properties.keySet()) map.put((String) key, properties.get(key));
        return map;
    }
    /** `suffix` is serializer or deserializer. */
    static Map<String, Object> withSerdes(Map<String, Object> given, String suffix, Object forKey, Object forValue) {
        Map<String, Object> config = new HashMap<>(given);
        if (forKey != null) config.put("key." + suffix, forKey.getClass());
        if (forValue != null) config.put("value." + suffix, forValue.getClass());
        for (String key : List.of("key." + suffix, "value." + suffix)) {
            if (config.get(key) == null) throw new ConfigException(key, null, "must be non-null.");
        }
        return config;
    }

    private static Object parse(String name, String type, Object value) {
        if (value instanceof String text) {
            return type.equals("CLASS") ? load(name, text) : type.equals("LIST") ? split(text) : text;
        }
        String expected = switch (type) {
            case "BOOLEAN" -> value instanceof Boolean ? null : "value to be either true or false";
            case "LIST" -> value instanceof List ? null : "a comma separated list.";
            case "CLASS" -> value instanceof Class ? null : "a Class instance or class name.";
            case "INT" -> value instanceof Integer ? null : butWas("32-bit integer", value);
            case "SHORT" -> value instanceof Short ? null : butWas("16-bit integer (short)", value);
            case "LONG" -> value instanceof Integer || value instanceof Long ? null
                : butWas("64-bit integer (long)", value);
            case "DOUBLE" -> value instanceof Number ? null : butWas("double", value);
            default -> butWas("string", value);
        };
        if (expected != null) throw new ConfigException(name, value, "Expected " + expected);
        return value;
    }
    private static String butWas(String expected, Object value) {
        return "value to be a " + expected + ", but it was a " + value.getClass().getName();
    }
    private static List<String> split(String text) {
        List<String> items = new ArrayList<>();
        if (!text.isBlank()) for (String item : text.split(",", -1)) items.add(item.trim());
        return items;
    }
    private static Class<?> load(String key, String name) {
        int type = Vm.findPlugin(name.trim());
        if (type >= 0) return Class.of(type);
        boolean isKafkas = name.contains("kafka.common.serialization.List") || name.contains("kafka.common.security.");
        if (isKafkas) Vm.unsupported(name);
        throw new ConfigException(key, name, "Class " + name + " could not be found.");
    }
    private static String text(Object value) {
        if (value instanceof Class<?> type) return type.getName();
        if (!(value instanceof List<?> list)) return value.toString();
        StringJoiner joined = new StringJoiner(",");
        for (Object item : list) joined.add(text(item));
        return joined.toString();
    }

    Map<String, Object> forPlugin() {
        Map<String, Object> config = new HashMap<>(originals) {
            public Object get(Object key) { if (key instanceof String) unknown.remove(key); return super.get(key); }
        };
        config.put("client.id", get("client.id"));
        return config;
    }
    String className(String key) { return text(parsed.get(key)); }
    /** Null if the key is not set. */
    <T> T plugin(String key, Class<T> base) { return parsed.containsKey(key) ? create(parsed.get(key), base) : null; }
    <T> List<T> plugins(String key, Class<T> base) {
        List<T> plugins = new ArrayList<>();
        if (parsed.get(key) instanceof List<?> list) {
            for (Object item : new LinkedHashSet<Object>(list)) plugins.add(create(item, base));
        }
        return plugins;
    }
    private <T> T create(Object named, Class<T> base) {
        int id = named instanceof Class<?> given ? given.type : Vm.findPlugin(text(named));
        if (id < 0) {
            throw new KafkaException("Class " + named + " cannot be found", new ClassNotFoundException(text(named)));
        }
        Class<?> type = Class.of(id);
        if (named instanceof String && !base.isAssignableFrom(type)) throw new ClassCastException(type.toString());
        Object plugin;
        try {
            plugin = Vm.instantiate(id);
        } catch (Exception e) {
            Exception cause = e instanceof IllegalAccessException ? e : new InvocationTargetException(e);
            throw new KafkaException("Could not instantiate class " + type.getName(), cause);
        }
        if (plugin == null) {
            throw new KafkaException("Could not find a public no-argument constructor for " + type.getName(),
                new NoSuchMethodException(type.getName() + ".<init>()"));
        }
        if (!base.isInstance(plugin)) throw new KafkaException(named + " is not an instance of " + base.getName());
        if (plugin instanceof Configurable configurable) configurable.configure(forPlugin());
        return (T) plugin;
    }

    /** Returns `first`, or else the first exception. */
    static Throwable close(Throwable first, AutoCloseable... plugins) {
        for (AutoCloseable plugin : plugins) {
            try { if (plugin != null) plugin.close(); } catch (Throwable e) { if (first == null) first = e; }
        }
        return first;
    }
    static void throwIfCloseFailed(Throwable failure, String client) {
        if (failure instanceof InterruptException interrupt) throw interrupt;
        if (failure != null) throw new KafkaException("Failed to close " + client, failure);
    }

    static Map<String, Object> defaults(String kind) {
        Map<String, Object> defaults = new HashMap<>();
        for (Object key : Channel.knownKeys(kind)) {
            String name = (String) Wire.at(key, 0), text = (String) Wire.at(key, 2);
            if (name.endsWith("serializer") || name.equals("bootstrap.servers") && !kind.equals("admin")) continue;
            defaults.put(name, text == null ? null : typed((String) Wire.at(key, 1), text));
        }
        if (kind.equals("admin")) defaults.put("bootstrap.servers", List.of());
        if (kind.equals("consumer")) {
            defaults.put("partition.assignment.strategy",
                List.of(RangeAssignor.class, CooperativeStickyAssignor.class));
            defaults.put("internal.throw.on.fetch.stable.offset.unsupported", false);
        }
        return defaults;
    }
    private static Object typed(String type, String text) {
        switch (type) {
            case "BOOLEAN": return Boolean.valueOf(text);
            case "INT": return Integer.valueOf(text);
            case "SHORT": return Short.valueOf(text);
            case "LONG": return Long.valueOf(text);
            case "DOUBLE": return Double.valueOf(text);
            case "LIST": return split(text);
            case "CLASS": return "class " + text;
            default: return text;
        }
    }
}
