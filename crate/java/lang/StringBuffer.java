package java.lang;

public final class StringBuffer extends AbstractStringBuilder<StringBuffer> implements Comparable<StringBuffer> {
    public StringBuffer() { super(16); }
    public StringBuffer(int capacity) { super(capacity); }
    public StringBuffer(String text) { super(text.length() + 16); append(text); }
    public StringBuffer(CharSequence text) { this(text.toString()); }
    public int compareTo(StringBuffer other) { return toString().compareTo(other.toString()); }
}
