package java.lang;

import java.io.Serializable;
import steplog.Vm;

public final class Character implements Serializable, Comparable<Character> {
    public static final char MIN_VALUE = 0, MAX_VALUE = 0xffff;
    public static final int MIN_RADIX = 2, MAX_RADIX = 36, SIZE = 16, BYTES = 2;
    private static final int ALPHABETIC = 1, NUMERIC = 2, UPPER_CASE = 4, LOWER_CASE = 8;
    private static final Character[] CACHE = new Character[128];
    private final char value;

    private Character(char value) { this.value = value; }
    public static Character valueOf(char c) {
        return c > 127 ? new Character(c) : CACHE[c] != null ? CACHE[c] : (CACHE[c] = new Character(c));
    }
    private static boolean has(int c, int property) { return (Vm.properties(c) & property) != 0; }
    // The interpreter has no general categories. In these blocks they follow from the properties that it has.
    private static boolean classified(int c, boolean result) {
        boolean known = c < 0x345 || c >= 0x370 && c < 0x590 || c >= 0x1e00 && c < 0x2000 || c >= 0x3000 && c < 0xa000
            || c >= 0xac00 && c < 0xd7a4 || c >= 0xff00 && c <= 0xffff;
        if (!known && has(c, ALPHABETIC | NUMERIC)) Vm.unsupported(String.format("the category of U+%04X", c));
        return result;
    }
    public static boolean isLetter(int c) { return classified(c, has(c, ALPHABETIC) && !has(c, NUMERIC)); }
    public static boolean isDigit(int c) { return digit(c, 10) >= 0; }
    public static boolean isLetterOrDigit(int c) { return isLetter(c) || isDigit(c); }
    public static boolean isAlphabetic(int c) { return has(c, ALPHABETIC); }
    public static boolean isUpperCase(int c) { return has(c, UPPER_CASE); }
    public static boolean isLowerCase(int c) { return has(c, LOWER_CASE); }
    public static boolean isWhitespace(int c) {
        if (c < 0x1680) return c >= 9 && c <= 13 || c >= 28 && c <= 32;
        return c >= 0x2000 && c <= 0x200a ? c != 0x2007
            : c == 0x1680 || c == 0x2028 || c == 0x2029 || c == 0x205f || c == 0x3000;
    }
    public static int digit(int c, int radix) {
        if (c > 0xff00 && c < 0xff5f) c -= 0xfee0; // full-width forms
        if (c > 127) classified(has(c, NUMERIC) ? c : 0, false);
        int digit = c >= '0' && c <= '9' ? c - '0' : (c | 32) >= 'a' && (c | 32) <= 'z' ? (c | 32) - 'a' + 10 : -1;
        return digit < radix && radix >= 2 && radix <= 36 ? digit : -1;
    }
    public static char forDigit(int digit, int radix) {
        if (digit < 0 || digit >= radix || radix < 2 || radix > 36) return '\0';
        return (char) (digit < 10 ? '0' + digit : 'a' + digit - 10);
    }
    public static boolean isLetter(char c) { return isLetter((int) c); }
    public static boolean isDigit(char c) { return isDigit((int) c); }
    public static boolean isLetterOrDigit(char c) { return isLetterOrDigit((int) c); }
    public static boolean isUpperCase(char c) { return isUpperCase((int) c); }
    public static boolean isLowerCase(char c) { return isLowerCase((int) c); }
    public static boolean isWhitespace(char c) { return isWhitespace((int) c); }
    public static int digit(char c, int radix) { return digit((int) c, radix); }
    private static int changeCase(int c, boolean upper) {
        String changed = Vm.changeCase(toString(c), upper);
        if (c >= 0xd800 && c < 0xe000) return c;
        if (changed.length() == charCount(c)) return changed.codePointAt(0);
        // In a string these become several characters.
        if (c >= 0x1f80 && c < 0x1fb0) return c | 8;
        return c == 0x130 ? 'i' : c == 0x1fb3 || c == 0x1fc3 || c == 0x1ff3 ? c + 9 : c;
    }
    static int fold(int c) { return toLowerCase(toUpperCase(c)); }
    public static int toUpperCase(int c) { return c > 127 ? changeCase(c, true) : c >= 'a' && c <= 'z' ? c - 32 : c; }
    public static int toLowerCase(int c) { return c > 127 ? changeCase(c, false) : c >= 'A' && c <= 'Z' ? c + 32 : c; }
    public static char toUpperCase(char c) { return (char) toUpperCase((int) c); }
    public static char toLowerCase(char c) { return (char) toLowerCase((int) c); }
    public static boolean isHighSurrogate(char c) { return c >> 10 == 0x36; }
    public static boolean isLowSurrogate(char c) { return c >> 10 == 0x37; }
    public static boolean isSurrogatePair(char high, char low) { return isHighSurrogate(high) && isLowSurrogate(low); }
    public static int toCodePoint(char high, char low) { return 0x10000 + (high - 0xd800 << 10) + low - 0xdc00; }
    public static int charCount(int c) { return c >= 0x10000 ? 2 : 1; }
    public static char[] toChars(int c) {
        if (c >>> 16 <= 16) return c < 0x10000 ? new char[] {(char) c}
            : new char[] {(char) (0xd7c0 + (c >> 10)), (char) (0xdc00 + (c & 0x3ff))};
        throw new IllegalArgumentException("Not a valid Unicode code point: 0x" + Integer.toHexString(c).toUpperCase());
    }
    public static int toChars(int c, char[] to, int at) {
        for (char unit : toChars(c)) to[at++] = unit;
        return charCount(c);
    }
    public static String toString(int c) { return String.valueOf(toChars(c)); }
    public static String toString(char c) { return String.valueOf(c); }
    public static int compare(char a, char b) { return a - b; }
    public static int hashCode(char value) { return value; }
    public char charValue() { return value; }
    public int compareTo(Character other) { return value - other.value; }
    public boolean equals(Object other) { return other instanceof Character box && box.value == value; }
    public int hashCode() { return value; }
    public String toString() { return String.valueOf(value); }
}
