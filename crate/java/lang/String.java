// Its characters are in the interpreter, and `new String(…)` is compiled to `create(…)`.
package java.lang;

import java.io.*;
import java.nio.charset.Charset;
import java.util.*;
import java.util.regex.Pattern;
import java.util.stream.*;
import steplog.*;

public final class String implements Serializable, Comparable<String>, CharSequence {
    public static final Comparator<String> CASE_INSENSITIVE_ORDER = (a, b) -> a.compareToIgnoreCase(b);

    static String create() { return create(""); }
    static String create(String text) { return create(text.toCharArray()); }
    static String create(StringBuilder text) { return text.toString(); }
    static String create(StringBuffer text) { return text.toString(); }
    static String create(char[] chars) { return Vm.fromChars(chars, 0, chars.length); }
    static String create(char[] chars, int offset, int count) {
        checkCount(offset, count, chars.length);
        return Vm.fromChars(chars, offset, count);
    }
    static String create(byte[] bytes) { return Vm.decodeUtf8(bytes, 0, bytes.length); }
    static String create(byte[] bytes, Charset charset) { return create(bytes, 0, bytes.length, charset); }
    static String create(byte[] bytes, String charset) throws UnsupportedEncodingException {
        return create(bytes, Charset.forName(charset));
    }
    static String create(byte[] bytes, int offset, int count) {
        return create(bytes, offset, count, Charset.defaultCharset());
    }
    static String create(byte[] bytes, int offset, int count, String charset) throws UnsupportedEncodingException {
        return create(bytes, offset, count, Charset.forName(charset));
    }
    static String create(byte[] bytes, int offset, int count, Charset charset) {
        checkCount(offset, count, bytes.length);
        return charset.toText(bytes, offset, count);
    }
    static String create(int[] codePoints, int offset, int count) {
        checkCount(offset, count, codePoints.length);
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < count; i++) text.appendCodePoint(codePoints[offset + i]);
        return text.toString();
    }
    static String create(byte[] bytes, int high) { return create(bytes, high, 0, 0); }
    static String create(byte[] bytes, int high, int offset, int count) {
        Vm.unsupported("the deprecated String constructor with a high byte");
        return null;
    }
    static void checkCount(int offset, int count, int length) {
        if (offset >= 0 && count >= 0 && offset <= length - count) return;
        throw new StringIndexOutOfBoundsException("offset " + offset + ", count " + count + ", length " + length);
    }
    static void checkRange(String label, int begin, int end, int length) {
        if (begin >= 0 && begin <= end && end <= length) return;
        throw new StringIndexOutOfBoundsException(label + " " + begin + ", end " + end + ", length " + length);
    }
    static void checkIndex(int index, int length) {
        if (index >= 0 && index < length) return;
        throw new StringIndexOutOfBoundsException("index " + index + ", length " + length);
    }

    public static String valueOf(Object value) { return value == null ? "null" : value.toString(); }
    public static String valueOf(boolean value) { return value ? "true" : "false"; }
    public static String valueOf(char value) { return Vm.fromChars(new char[] {value}, 0, 1); }
    public static String valueOf(int value) { return Long.toString(value, 10); }
    public static String valueOf(long value) { return Long.toString(value, 10); }
    public static String valueOf(float value) { return Float.toString(value); }
    public static String valueOf(double value) { return Double.toString(value); }
    public static String valueOf(char[] chars) { return create(chars); }
    public static String valueOf(char[] chars, int offset, int count) { return create(chars, offset, count); }
    public static String format(String format, Object... args) {
        return Formatter.append(new StringBuilder(), format, args).toString();
    }
    public static String format(Locale locale, String format, Object... args) { return format(format, args); }
    public static String join(CharSequence glue, CharSequence... parts) { return join(glue, Arrays.asList(parts)); }
    public static String join(CharSequence glue, Iterable<? extends CharSequence> parts) {
        StringJoiner joined = new StringJoiner(glue);
        for (CharSequence part : parts) joined.add(part);
        return joined.toString();
    }

    public int length() { return Vm.length(this); }
    public boolean isEmpty() { return Vm.length(this) == 0; }
    public boolean isBlank() { return stripLeading().isEmpty(); }
    public char charAt(int index) {
        if (index < 0 || index >= Vm.length(this)) throw new StringIndexOutOfBoundsException(index);
        return Vm.charAt(this, index);
    }
    public int codePointAt(int index) {
        checkIndex(index, length());
        char high = charAt(index), low = index + 1 < length() ? charAt(index + 1) : high;
        return Character.isSurrogatePair(high, low) ? Character.toCodePoint(high, low) : high;
    }
    public IntStream codePoints() {
        return IntStream.range(0, length()).filter(i -> i == 0 || codePointAt(i - 1) < 0x10000).map(this::codePointAt);
    }
    public char[] toCharArray() {
        char[] chars = new char[length()];
        Vm.getChars(this, 0, chars.length, chars, 0);
        return chars;
    }
    public byte[] getBytes() { return Vm.encodeUtf8(this); }
    public byte[] getBytes(Charset charset) { return charset.toBytes(this); }
    public byte[] getBytes(String name) throws UnsupportedEncodingException {
        return getBytes(Charset.forName(name));
    }

    public boolean equals(Object other) { return other instanceof String && Vm.compare(this, (String) other) == 0; }
    public boolean contentEquals(CharSequence other) { return equals(other.toString()); }
    public boolean contentEquals(StringBuffer other) { return equals(other.toString()); }
    public boolean equalsIgnoreCase(String other) { return other != null && compareToIgnoreCase(other) == 0; }
    public int compareTo(String other) { return Vm.compare(this, other.toString()); }
    public int compareToIgnoreCase(String other) {
        for (int i = 0; i < length() && i < other.length(); i++) {
            int difference = Character.fold(charAt(i)) - Character.fold(other.charAt(i));
            if (difference != 0) return difference;
        }
        return length() - other.length();
    }
    public int hashCode() { return Vm.hash(this); }
    public String toString() { return this; }
    public String intern() { return Vm.intern(this); }

    public boolean startsWith(String prefix) { return startsWith(prefix, 0); }
    public boolean startsWith(String prefix, int at) {
        return at >= 0 && at <= length() - prefix.length() && substring(at, at + prefix.length()).equals(prefix);
    }
    public boolean endsWith(String suffix) { return startsWith(suffix, length() - suffix.length()); }
    public boolean contains(CharSequence part) { return indexOf(part.toString()) >= 0; }
    public int indexOf(int c) { return indexOf(c, 0); }
    public int indexOf(int c, int from) {
        if (c == (char) c) return Vm.indexOf(this, valueOf((char) c), from);
        return c >>> 16 > 16 ? -1 : indexOf(Character.toString(c), from);
    }
    public int indexOf(String part) { return indexOf(part, 0); }
    public int indexOf(String part, int from) { return Vm.indexOf(this, part.toString(), from); }
    public int lastIndexOf(int c) { return lastIndexOf(c, length()); }
    public int lastIndexOf(int c, int from) { return c >>> 16 > 16 ? -1 : lastIndexOf(Character.toString(c), from); }
    public int lastIndexOf(String part) { return lastIndexOf(part, length()); }
    public int lastIndexOf(String part, int from) {
        for (int i = Math.min(from, length()); i >= 0; i--) if (startsWith(part, i)) return i;
        return -1;
    }

    public String substring(int begin) { return substring(begin, length()); }
    public String substring(int begin, int end) {
        checkRange("begin", begin, end, length());
        return end - begin == length() ? this : begin == end ? "" : Vm.substring(this, begin, end);
    }
    public CharSequence subSequence(int begin, int end) { return substring(begin, end); }
    public String concat(String other) { return other.isEmpty() ? this : Vm.concat(this, other); }
    public String repeat(int count) {
        if (count < 0) throw new IllegalArgumentException("count is negative: " + count);
        if (count < 2) return count == 0 ? "" : this;
        String half = repeat(count / 2);
        return half.concat(half).concat(repeat(count % 2));
    }
    public String toUpperCase() { return changed(Vm.changeCase(this, true)); }
    public String toLowerCase() { return changed(Vm.changeCase(this, false)); }
    public String toUpperCase(Locale locale) { return toUpperCase(); }
    public String toLowerCase(Locale locale) { return toLowerCase(); }
    private String changed(String result) { return equals(result) ? this : result; }
    public String trim() {
        int begin = 0, end = length();
        while (begin < end && charAt(begin) <= ' ') begin++;
        while (begin < end && charAt(end - 1) <= ' ') end--;
        return substring(begin, end);
    }
    public String strip() { return stripLeading().stripTrailing(); }
    public String stripLeading() {
        for (int i = 0; i < length(); i++) if (!Character.isWhitespace(charAt(i))) return substring(i);
        return "";
    }
    public String stripTrailing() {
        for (int i = length(); i > 0; i--) if (!Character.isWhitespace(charAt(i - 1))) return substring(0, i);
        return "";
    }
    public String replace(char from, char to) { return replace(valueOf(from), valueOf(to)); }
    public String replace(CharSequence target, CharSequence replacement) {
        String from = target.toString(), to = replacement.toString();
        StringBuilder result = new StringBuilder();
        int done = 0;
        for (int at = indexOf(from); at >= 0; at = at == length() ? -1 : indexOf(from, Math.max(done, at + 1))) {
            result.append(substring(done, at)).append(to);
            done = at + from.length();
        }
        return changed(result.append(substring(done)).toString());
    }
    public String replaceAll(String regex, String to) { return Pattern.compile(regex).matcher(this).replaceAll(to); }
    public String replaceFirst(String regex, String to) {
        return Pattern.compile(regex).matcher(this).replaceFirst(to);
    }
    public boolean matches(String regex) { return Pattern.matches(regex, this); }
    public String[] split(String regex) { return split(regex, 0); }
    public String[] split(String regex, int limit) { return Pattern.compile(regex).split(this, limit); }
    public Stream<String> lines() {
        String[] lines = split("\r\n|\r|\n", -1);
        return Arrays.stream(lines).limit(lines.length - (lines[lines.length - 1].isEmpty() ? 1 : 0));
    }
    public String formatted(Object... args) { return format(this, args); }
}
