// It has the basic and the URL alphabet.
package java.util;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

public final class Base64 {
    private static final String COMMON = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

    private Base64() {}
    public static Encoder getEncoder() { return new Encoder(COMMON + "+/", true); }
    public static Encoder getUrlEncoder() { return new Encoder(COMMON + "-_", true); }
    public static Decoder getDecoder() { return new Decoder(COMMON + "+/"); }
    public static Decoder getUrlDecoder() { return new Decoder(COMMON + "-_"); }
    private static byte[] drain(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }
    private static int copy(byte[] bytes, byte[] to, String action) {
        if (to.length < bytes.length) {
            throw new IllegalArgumentException("Output byte array is too small for " + action + " all input bytes");
        }
        return ByteBuffer.wrap(to).put(bytes).position();
    }

    public static final class Encoder {
        private final String alphabet;
        private final boolean padded;

        private Encoder(String alphabet, boolean padded) { this.alphabet = alphabet; this.padded = padded; }
        public Encoder withoutPadding() { return new Encoder(alphabet, false); }
        public byte[] encode(byte[] bytes) { return encodeToString(bytes).getBytes(); }
        public ByteBuffer encode(ByteBuffer buffer) { return ByteBuffer.wrap(encode(drain(buffer))); }
        public int encode(byte[] from, byte[] to) { return copy(encode(from), to, "encoding"); }
        public String encodeToString(byte[] bytes) {
            StringBuilder text = new StringBuilder();
            for (int bit = 0; bit / 8 < bytes.length; bit += 6) {
                int pair = bytes[bit / 8] << 8 | (bit / 8 + 1 < bytes.length ? bytes[bit / 8 + 1] & 255 : 0);
                text.append(alphabet.charAt(pair >> 10 - bit % 8 & 63));
            }
            return text + "=".repeat(padded ? -text.length() & 3 : 0);
        }
    }

    public static final class Decoder {
        private final String alphabet;

        private Decoder(String alphabet) { this.alphabet = alphabet; }
        private static void check(boolean valid, String message) {
            if (!valid) throw new IllegalArgumentException(message);
        }
        public byte[] decode(String text) { return decode(text.getBytes(StandardCharsets.ISO_8859_1)); }
        public ByteBuffer decode(ByteBuffer buffer) { return ByteBuffer.wrap(decode(drain(buffer))); }
        public int decode(byte[] from, byte[] to) { return copy(decode(from), to, "decoding"); }
        public byte[] decode(byte[] text) {
            check(text.length != 1, "Input byte[] should at least have 2 bytes for base64 bytes");
            byte[] bytes = new byte[text.length];
            int at = 0, count = 0;
            for (int bits = 0; at < text.length && text[at] != '='; at++) {
                int digit = alphabet.indexOf(text[at]);
                if (digit < 0) check(false, "Illegal base64 character " + Integer.toString(text[at], 16));
                bits = bits << 6 | digit;
                if (at % 4 > 0) bytes[count++] = (byte) (bits >> 6 - at % 4 * 2);
            }
            int end = at + (-at & 3);
            boolean padded = at < text.length, whole = end > at && end <= text.length && text[end - 1] == '=';
            check(!padded || whole || at % 4 == 1, "Input byte array has wrong 4-byte ending unit");
            check(at % 4 != 1, "Last unit does not have enough valid bits");
            check(!padded || end == text.length, "Input byte array has incorrect ending byte at " + end);
            return Arrays.copyOf(bytes, count);
        }
    }
}
