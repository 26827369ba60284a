// Only the standard streams. There are no files.
package java.io;

import java.util.Locale;
import steplog.*;

public class PrintStream implements Closeable {
    private final int stream;
    private String pending = ""; // a high surrogate whose pair may follow
    private boolean closed;

    PrintStream(int stream) { this.stream = stream; }
    public void print(String text) {
        text = pending + text;
        int end = text.length();
        if (end > 0 && Character.isHighSurrogate(text.charAt(end - 1))) end--;
        pending = text.substring(end);
        if (!closed) Vm.print(stream, text.substring(0, end));
    }
    public void print(Object value) { print(String.valueOf(value)); }
    public void print(boolean value) { print(String.valueOf(value)); }
    public void print(char value) { print(String.valueOf(value)); }
    public void print(int value) { print(String.valueOf(value)); }
    public void print(long value) { print(String.valueOf(value)); }
    public void print(float value) { print(String.valueOf(value)); }
    public void print(double value) { print(String.valueOf(value)); }
    public void print(char[] value) { print(String.valueOf(value)); }
    public void println() { print("\n"); }
    public void println(String text) { print(text + "\n"); }
    public void println(Object value) { println(String.valueOf(value)); }
    public void println(boolean value) { println(String.valueOf(value)); }
    public void println(char value) { println(String.valueOf(value)); }
    public void println(int value) { println(String.valueOf(value)); }
    public void println(long value) { println(String.valueOf(value)); }
    public void println(float value) { println(String.valueOf(value)); }
    public void println(double value) { println(String.valueOf(value)); }
    public void println(char[] value) { println(String.valueOf(value)); }
    public PrintStream format(String format, Object... args) {
        StringBuilder text = new StringBuilder();
        // What precedes a bad argument is printed.
        try { Formatter.append(text, format, args); } finally { print(text.toString()); }
        return this;
    }
    public PrintStream format(Locale locale, String format, Object... args) { return format(format, args); }
    public PrintStream printf(String format, Object... args) { return format(format, args); }
    public PrintStream printf(Locale locale, String format, Object... args) { return format(format, args); }
    public void flush() {}
    public void close() { closed = true; }
}
