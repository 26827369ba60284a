package java.io;

import steplog.Vm;

public class DataOutputStream extends OutputStream {
    private final OutputStream out;

    public DataOutputStream(OutputStream out) { this.out = out; }
    public void write(int b) throws IOException { out.write(b); }
    public final void writeBoolean(boolean value) throws IOException { write(value ? 1 : 0); }
    public final void writeByte(int value) throws IOException { number(value, 1); }
    public final void writeShort(int value) throws IOException { number(value, 2); }
    public final void writeInt(int value) throws IOException { number(value, 4); }
    public final void writeLong(long value) throws IOException { number(value, 8); }
    public final void writeFloat(float value) throws IOException { writeInt(Float.floatToIntBits(value)); }
    public final void writeDouble(double value) throws IOException { writeLong(Double.doubleToLongBits(value)); }
    /** In modified UTF-8, which encodes each surrogate by itself, and NUL in two bytes. */
    public final void writeUTF(String text) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (char c : text.toCharArray()) {
            int more = c > 0x7ff ? 2 : c > 0x7f || c == 0 ? 1 : 0;
            bytes.write((more == 2 ? 0xe0 : more * 0xc0) | c >> 6 * more);
            while (more-- > 0) bytes.write(0x80 | c >> 6 * more & 0x3f);
        }
        if (bytes.size() > 0xffff) Vm.unsupported("writeUTF with more than 65,535 bytes");
        writeShort(bytes.size());
        out.write(bytes.toByteArray());
    }
    public void flush() throws IOException { out.flush(); }
    public void close() throws IOException { flush(); out.close(); }
    private void number(long value, int size) throws IOException {
        while (size-- > 0) write((int) (value >> 8 * size));
    }
}
