package java.io;

import java.util.Objects;

public abstract class InputStream implements Closeable {
    public abstract int read() throws IOException;
    public int read(byte[] bytes) throws IOException { return read(bytes, 0, bytes.length); }
    public int read(byte[] bytes, int at, int count) throws IOException {
        Objects.checkFromIndexSize(at, count, bytes.length);
        int done = 0;
        for (int b = 0; done < count && (b = read()) >= 0; ) bytes[at + done++] = (byte) b;
        return done == 0 && count > 0 ? -1 : done;
    }
    public byte[] readAllBytes() throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (int b = read(); b >= 0; b = read()) all.write(b);
        return all.toByteArray();
    }
    public int available() throws IOException { return 0; }
    public void close() throws IOException {}
}
