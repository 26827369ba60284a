package org.slf4j;

import java.util.*;
import steplog.Vm;

public final class LoggerFactory {
    private static final Map<String, Logger> LOGGERS = new HashMap<>();
    static final String[] LEVELS = {"TRACE", "DEBUG", "INFO", "WARN", "ERROR", "OFF"};
    static final int THRESHOLD = threshold("org.slf4j.simpleLogger.defaultLogLevel");

    private LoggerFactory() {}
    private static int threshold(String property) {
        for (String key : System.Own.PROPERTIES.keySet()) {
            if (key.startsWith("org.slf4j.") && !key.equals(property)) Vm.unsupported("the system property " + key);
        }
        for (int i = 0; i < LEVELS.length; i++) if (LEVELS[i].equalsIgnoreCase(System.getProperty(property))) return i;
        return 2;
    }
    public static Logger getLogger(Class<?> type) { return getLogger(type.getName()); }
    public static Logger getLogger(String name) { return LOGGERS.computeIfAbsent(name, key -> new Logger(key)); }
}
