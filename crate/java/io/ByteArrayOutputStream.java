package java.io;

import java.nio.charset.Charset;
import java.util.*;

public class ByteArrayOutputStream extends OutputStream {
    protected byte[] buf;
    protected int count;

    public ByteArrayOutputStream() { this(32); }
    public ByteArrayOutputStream(int size) {
        if (size < 0) throw new IllegalArgumentException("Negative initial size: " + size);
        buf = new byte[size];
    }
    public void write(int b) { reserve(1); buf[count++] = (byte) b; }
    public void write(byte[] bytes, int at, int length) {
        Objects.checkFromIndexSize(at, length, bytes.length);
        reserve(length);
        System.arraycopy(bytes, at, buf, count, length);
        count += length;
    }
    public void writeBytes(byte[] bytes) { write(bytes, 0, bytes.length); }
    public int size() { return count; }
    public void reset() { count = 0; }
    public byte[] toByteArray() { return Arrays.copyOf(buf, count); }
    public String toString() { return new String(toByteArray()); }
    public String toString(Charset charset) { return new String(toByteArray(), charset); }
    public String toString(String charset) throws UnsupportedEncodingException {
        return new String(toByteArray(), charset);
    }
    private void reserve(int more) { if (count + more > buf.length) buf = Arrays.copyOf(buf, 2 * count + more); }
}
