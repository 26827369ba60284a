package java.lang;

import java.io.*;

public final class StackTraceElement implements Serializable {
    private final String type, method, file;
    private final int line;

    StackTraceElement(String type, String method, String file, int line) {
        this.type = type; this.method = method; this.file = file; this.line = line;
    }
    public String getClassName() { return type; }
    public String getMethodName() { return method; }
    public String getFileName() { return file; }
    public int getLineNumber() { return line; }
    public boolean equals(Object other) { return other instanceof StackTraceElement && toString().equals("" + other); }
    public int hashCode() { return toString().hashCode(); }
    public String toString() { return type + "." + method + "(" + file + ":" + line + ")"; }
}
