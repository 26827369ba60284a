package java.io;

import java.util.Objects;

public abstract class OutputStream implements Closeable {
    public abstract void write(int b) throws IOException;
    public void write(byte[] bytes) throws IOException { write(bytes, 0, bytes.length); }
    public void write(byte[] bytes, int at, int count) throws IOException {
        for (int i = Objects.checkFromIndexSize(at, count, bytes.length); i < at + count; i++) write(bytes[i]);
    }
    public void flush() throws IOException {}
    public void close() throws IOException {}
}
