package java.io;

import java.nio.ByteBuffer;
import java.util.Objects;

public class ByteArrayInputStream extends InputStream {
    private final ByteBuffer rest;

    public ByteArrayInputStream(byte[] bytes) { rest = ByteBuffer.wrap(bytes); }
    public int read() { return rest.hasRemaining() ? rest.get() & 255 : -1; }
    public int read(byte[] bytes, int at, int count) {
        Objects.checkFromIndexSize(at, count, bytes.length);
        if (!rest.hasRemaining()) return -1;
        rest.get(bytes, at, count = Math.min(count, available()));
        return count;
    }
    public byte[] readAllBytes() { byte[] all = new byte[available()]; rest.get(all); return all; }
    public int available() { return rest.remaining(); }
}
