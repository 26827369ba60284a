// It behaves as slf4j-simple 1.7 does. Of its settings only defaultLogLevel is supported.
package org.slf4j;

import java.util.*;
import steplog.LogLevels;

// As in slf4j-simple, a single argument is followed by a null, which a second placeholder prints.
public final class Logger {
    public static final String ROOT_LOGGER_NAME = "ROOT";
    private final String name;

    Logger(String name) { this.name = name; }
    public String getName() { return name; }
    public boolean isTraceEnabled() { return LoggerFactory.THRESHOLD <= 0; }
    public void trace(String message, Throwable thrown) { log(0, message, null, thrown); }
    public void trace(String format, Object arg) { trace(format, arg, null); }
    public void trace(String format, Object a, Object b) { log(0, format, new Object[] {a, b}, null); }
    public void trace(String format, Object... args) { log(0, format, args, null); }
    public void trace(String message) { log(0, message, null, null); }
    public boolean isDebugEnabled() { return LoggerFactory.THRESHOLD <= 1; }
    public void debug(String message, Throwable thrown) { log(1, message, null, thrown); }
    public void debug(String format, Object arg) { debug(format, arg, null); }
    public void debug(String format, Object a, Object b) { log(1, format, new Object[] {a, b}, null); }
    public void debug(String format, Object... args) { log(1, format, args, null); }
    public void debug(String message) { log(1, message, null, null); }
    public boolean isInfoEnabled() { return LoggerFactory.THRESHOLD <= 2; }
    public void info(String message, Throwable thrown) { log(2, message, null, thrown); }
    public void info(String format, Object arg) { info(format, arg, null); }
    public void info(String format, Object a, Object b) { log(2, format, new Object[] {a, b}, null); }
    public void info(String format, Object... args) { log(2, format, args, null); }
    public void info(String message) { log(2, message, null, null); }
    public boolean isWarnEnabled() { return LoggerFactory.THRESHOLD <= 3; }
    public void warn(String message, Throwable thrown) { log(3, message, null, thrown); }
    public void warn(String format, Object arg) { warn(format, arg, null); }
    public void warn(String format, Object a, Object b) { log(3, format, new Object[] {a, b}, null); }
    public void warn(String format, Object... args) { log(3, format, args, null); }
    public void warn(String message) { log(3, message, null, null); }
    public boolean isErrorEnabled() { return LoggerFactory.THRESHOLD <= 4; }
    public void error(String message, Throwable thrown) { log(4, message, null, thrown); }
    public void error(String format, Object arg) { error(format, arg, null); }
    public void error(String format, Object a, Object b) { log(4, format, new Object[] {a, b}, null); }
    public void error(String format, Object... args) { log(4, format, args, null); }
    public void error(String message) { log(4, message, null, null); }
    private void log(int level, String format, Object[] args, Throwable thrown) {
        if (level < LoggerFactory.THRESHOLD) return;
        int count = args == null ? 0 : args.length, done = 0;
        if (count > 0 && args[count - 1] instanceof Throwable) thrown = (Throwable) args[--count];
        String text = "[" + Thread.currentThread().getName() + "] " + LogLevels.NAMES[level] + " " + name + " - ";
        format = String.valueOf(format);
        for (int used = 0; used < count && format.indexOf("{}", done) >= 0; ) {
            int at = format.indexOf("{}", done);
            boolean slash = format.startsWith("\\", at - 1), escaped = slash && !format.startsWith("\\", at - 2);
            text += format.substring(done, slash ? at - 1 : at) + (escaped ? "{}" : show(args[used++]));
            done = at + 2;
        }
        System.err.println(text + format.substring(done));
        if (thrown != null) thrown.printStackTrace(System.err);
    }
    private static String show(Object arg) {
        if (arg == null || !arg.getClass().isArray()) return String.valueOf(arg);
        String nested = Arrays.deepToString(new Object[] {arg});
        return nested.substring(1, nested.length() - 1);
    }
}
