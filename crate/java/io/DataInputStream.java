package java.io;

import steplog.Vm;

public class DataInputStream extends InputStream {
    private final InputStream in;

    public DataInputStream(InputStream in) { this.in = in; }
    public int read() throws IOException { return in.read(); }
    public final void readFully(byte[] to) throws IOException {
        for (int i = 0; i < to.length; i++) to[i] = readByte();
    }
    public final boolean readBoolean() throws IOException { return readByte() != 0; }
    public final byte readByte() throws IOException { return (byte) number(1); }
    public final short readShort() throws IOException { return (short) number(2); }
    public final int readInt() throws IOException { return (int) number(4); }
    public final long readLong() throws IOException { return number(8); }
    public final float readFloat() throws IOException { return Float.intBitsToFloat(readInt()); }
    public final double readDouble() throws IOException { return Double.longBitsToDouble(readLong()); }
    public final String readUTF() throws IOException {
        byte[] bytes = new byte[(int) number(2)];
        readFully(bytes);
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < bytes.length; ) {
            int c = bytes[i++], more = (c & 0xf0) == 0xe0 ? 2 : (c & 0xe0) == 0xc0 ? 1 : 0;
            if (more > 0) c &= 0x1f;
            for (; more > 0 && i < bytes.length && (bytes[i] & 0xc0) == 0x80; more--) c = c << 6 | bytes[i++] & 0x3f;
            if (c < 0 || more > 0) Vm.unsupported("readUTF with malformed input");
            text.append((char) c);
        }
        return text.toString();
    }
    public int available() throws IOException { return in.available(); }
    public void close() throws IOException { in.close(); }
    private long number(int size) throws IOException {
        if (size == 0) return 0;
        long first = read();
        if (first < 0) throw new EOFException();
        return first << 8 * (size - 1) | number(size - 1);
    }
}
