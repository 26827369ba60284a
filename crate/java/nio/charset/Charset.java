// The charsets UTF-8, which is the default, US-ASCII and ISO-8859-1.
package java.nio.charset;

import java.nio.*;
import steplog.Vm;

public final class Charset {
    private final String name;
    private final int max;

    Charset(String name, int max) { this.name = name; this.max = max; }
    public static Charset defaultCharset() { return StandardCharsets.UTF_8; }
    public static Charset forName(String name) {
        switch (name.toUpperCase()) {
            case "UTF-8", "UTF8": return StandardCharsets.UTF_8;
            case "US-ASCII", "ASCII": return StandardCharsets.US_ASCII;
            case "ISO-8859-1", "ISO8859-1", "ISO8859_1", "LATIN1": return StandardCharsets.ISO_8859_1;
            default: Vm.unsupported("the charset " + name); return null;
        }
    }
    byte[] toBytes(String text) {
        if (max > 255) return Vm.encodeUtf8(text);
        byte[] bytes = new byte[text.length()];
        int count = 0;
        for (int i = 0; i < bytes.length; i += Character.charCount(text.codePointAt(i))) {
            bytes[count++] = (byte) (text.charAt(i) > max ? '?' : text.charAt(i));
        }
        return java.util.Arrays.copyOf(bytes, count);
    }
    String toText(byte[] bytes, int offset, int count) {
        if (max > 255) return Vm.decodeUtf8(bytes, offset, count);
        char[] chars = new char[count];
        for (int i = 0; i < count; i++, offset++) {
            chars[i] = (char) ((bytes[offset] & 255) > max ? 0xfffd : bytes[offset] & 255);
        }
        return String.valueOf(chars);
    }
    /** With the spare capacity that Java's encoder leaves, which shows in array(). */
    public ByteBuffer encode(String text) {
        byte[] bytes = toBytes(text);
        int capacity = (int) (text.length() * (max > 255 ? 1.1f : 1));
        while (capacity < bytes.length) capacity = 2 * capacity + 1;
        return ByteBuffer.allocate(capacity).put(bytes).flip();
    }
    public CharBuffer decode(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return new CharBuffer(toText(bytes, 0, bytes.length));
    }
    public String name() { return name; }
    public int hashCode() { return name.hashCode(); }
    public String toString() { return name; }
}
