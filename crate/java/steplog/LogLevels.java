package steplog;

/** slf4j-simple's levels, for a program's loggers and for its clients. */
public final class LogLevels {
    static final String PROPERTY = "org.slf4j.simpleLogger.defaultLogLevel";
    static final String[] NAMES = {"TRACE", "DEBUG", "INFO", "WARN", "ERROR", "OFF"};

    /** The index of the lowest level that is printed. */
    static int threshold() {
        String name = System.Own.PROPERTIES.get(PROPERTY);
        for (int i = 0; name != null && i < NAMES.length; i++) if (NAMES[i].equalsIgnoreCase(name)) return i;
        return 2;
    }
}
