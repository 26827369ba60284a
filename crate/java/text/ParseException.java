package java.text;

public class ParseException extends Exception {
    public ParseException(String message, int offset) { super(message); }
}
