package java.nio;

/** Only as the result of Charset.decode. */
public final class CharBuffer implements CharSequence {
    private final String text;

    CharBuffer(String text) { this.text = text; }
    public int length() { return text.length(); }
    public char charAt(int index) {
        if (index < 0 || index >= length()) throw new IndexOutOfBoundsException();
        return text.charAt(index);
    }
    public CharBuffer subSequence(int start, int end) { return new CharBuffer(text.substring(start, end)); }
    public boolean equals(Object other) { return other instanceof CharBuffer it && text.equals(it.text); }
    public int hashCode() {
        int hash = 1;
        for (int i = length() - 1; i >= 0; i--) hash = 31 * hash + text.charAt(i);
        return hash;
    }
    public String toString() { return text; }
}
