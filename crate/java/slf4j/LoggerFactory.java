package org.slf4j;

import java.util.*;
import steplog.*;

public final class LoggerFactory {
    private static final Map<String, Logger> LOGGERS = new HashMap<>();
    static final int THRESHOLD = threshold();

    private LoggerFactory() {}
    private static int threshold() {
        for (String key : System.Own.PROPERTIES.keySet()) {
            boolean isSetting = key.startsWith("org.slf4j.");
            if (isSetting && !key.equals(LogLevels.PROPERTY)) Vm.unsupported("the system property " + key);
        }
        return LogLevels.threshold();
    }
    public static Logger getLogger(Class<?> type) { return getLogger(type.getName()); }
    public static Logger getLogger(String name) { return LOGGERS.computeIfAbsent(name, key -> new Logger(key)); }
}
