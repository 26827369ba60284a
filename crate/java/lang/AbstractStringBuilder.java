// Library code is atomic, so StringBuilder and StringBuffer differ only in name.
package java.lang;

import java.io.Serializable;
import steplog.Vm;

abstract class AbstractStringBuilder<S> implements CharSequence, Serializable {
    private char[] chars;
    private int count;

    AbstractStringBuilder(int capacity) { chars = new char[capacity]; }
    private void reserve(int length) {
        if (length <= chars.length) return;
        char[] larger = new char[Math.max(length, chars.length * 2)];
        Vm.arraycopy(chars, 0, larger, 0, count);
        chars = larger;
    }
    public S append(String text) {
        if (text == null) text = "null";
        int length = Vm.length(text);
        reserve(count + length);
        Vm.getChars(text, 0, length, chars, count);
        count += length;
        return (S) this;
    }
    public S append(char value) {
        if (count == chars.length) reserve(count + 1);
        chars[count++] = value;
        return (S) this;
    }
    public S append(Object value) { return append(String.valueOf(value)); }
    public S append(CharSequence value) { return append(String.valueOf(value)); }
    public S append(StringBuffer value) { return append(String.valueOf(value)); }
    public S append(CharSequence text, int begin, int end) { return append(range(text, begin, end)); }
    private static String range(CharSequence value, int begin, int end) {
        String text = String.valueOf(value);
        if (begin >= 0 && begin <= end && end <= text.length()) return text.substring(begin, end);
        throw new IndexOutOfBoundsException("start " + begin + ", end " + end + ", length " + text.length());
    }
    public S append(char[] value) { return append(String.valueOf(value)); }
    public S append(char[] value, int offset, int length) { return append(String.valueOf(value, offset, length)); }
    public S append(boolean value) { return append(String.valueOf(value)); }
    public S append(int value) { return append(String.valueOf(value)); }
    public S append(long value) { return append(String.valueOf(value)); }
    public S append(float value) { return append(String.valueOf(value)); }
    public S append(double value) { return append(String.valueOf(value)); }
    public S appendCodePoint(int codePoint) { return append(Character.toString(codePoint)); }
    public S insert(int at, String text) {
        if (at < 0 || at > count) throw new StringIndexOutOfBoundsException("offset " + at + ", length " + count);
        return replace(at, at, text == null ? "null" : text);
    }
    public S insert(int at, Object value) { return insert(at, String.valueOf(value)); }
    public S insert(int at, CharSequence value) { return insert(at, String.valueOf(value)); }
    public S insert(int at, CharSequence text, int begin, int end) { return insert(at, range(text, begin, end)); }
    public S insert(int at, char[] value, int from, int size) { return insert(at, String.valueOf(value, from, size)); }
    public S insert(int at, char[] value) { return insert(at, String.valueOf(value)); }
    public S insert(int at, boolean value) { return insert(at, String.valueOf(value)); }
    public S insert(int at, char value) { return insert(at, String.valueOf(value)); }
    public S insert(int at, int value) { return insert(at, String.valueOf(value)); }
    public S insert(int at, long value) { return insert(at, String.valueOf(value)); }
    public S insert(int at, float value) { return insert(at, String.valueOf(value)); }
    public S insert(int at, double value) { return insert(at, String.valueOf(value)); }
    public S replace(int begin, int end, String text) {
        String tail = substring(Math.max(0, Math.min(end, count)));
        String.checkRange("start", begin, Math.min(end, count), count);
        count = begin;
        return append(text.concat(tail));
    }
    public S delete(int begin, int end) { return replace(begin, end, ""); }
    public S deleteCharAt(int index) { String.checkIndex(index, count); return delete(index, index + 1); }
    public S reverse() {
        String text = toString();
        for (int i = 0; i < count; ) {
            int width = Character.charCount(text.codePointAt(i));
            Vm.getChars(text, i, i + width, chars, count - i - width);
            i += width;
        }
        return (S) this;
    }
    public int length() { return count; }
    public void setLength(int length) {
        if (length < 0) throw new StringIndexOutOfBoundsException(length);
        while (count < length) append('\0');
        count = length;
    }
    public char charAt(int index) { String.checkIndex(index, count); return chars[index]; }
    public void setCharAt(int index, char value) { String.checkIndex(index, count); chars[index] = value; }
    public int indexOf(String part) { return toString().indexOf(part); }
    public int indexOf(String part, int from) { return toString().indexOf(part, from); }
    public int lastIndexOf(String part) { return toString().lastIndexOf(part); }
    public int lastIndexOf(String part, int from) { return toString().lastIndexOf(part, from); }
    public String substring(int begin) { return substring(begin, count); }
    public String substring(int begin, int end) {
        String.checkRange("start", begin, end, count);
        return Vm.fromChars(chars, begin, end - begin);
    }
    public CharSequence subSequence(int begin, int end) { return substring(begin, end); }
    public String toString() { return Vm.fromChars(chars, 0, count); }
}
