package java.lang;

public final class StringBuilder extends AbstractStringBuilder<StringBuilder> implements Comparable<StringBuilder> {
    public StringBuilder() { super(16); }
    public StringBuilder(int capacity) { super(capacity); }
    public StringBuilder(String text) { super(text.length() + 16); append(text); }
    public StringBuilder(CharSequence text) { this(text.toString()); }
    public int compareTo(StringBuilder other) { return toString().compareTo(other.toString()); }
}
