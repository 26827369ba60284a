package org.slf4j;

/** slf4j-simple discards the diagnostic context. */
public final class MDC {
    private MDC() {}
    public static void put(String key, String value) { remove(key); }
    public static void remove(String key) {
        if (key == null) throw new IllegalArgumentException("key parameter cannot be null");
    }
    public static void clear() {}
}
