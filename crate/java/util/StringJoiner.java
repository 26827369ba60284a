package java.util;

public final class StringJoiner {
    private final String delimiter, prefix, suffix;
    private String emptyValue;
    private StringBuilder body;

    public StringJoiner(CharSequence delimiter) { this(delimiter, "", ""); }
    public StringJoiner(CharSequence delimiter, CharSequence prefix, CharSequence suffix) {
        this.delimiter = delimiter.toString();
        this.prefix = prefix.toString();
        this.suffix = suffix.toString();
        emptyValue = this.prefix + this.suffix;
    }
    public StringJoiner setEmptyValue(CharSequence value) { emptyValue = value.toString(); return this; }
    public StringJoiner add(CharSequence element) {
        body = (body == null ? new StringBuilder() : body.append(delimiter)).append(String.valueOf(element));
        return this;
    }
    public int length() { return toString().length(); }
    public String toString() { return body == null ? emptyValue : prefix + body + suffix; }
}
