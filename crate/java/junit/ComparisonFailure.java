package org.junit;

public class ComparisonFailure extends AssertionError {
    private static final int CONTEXT_CHARS = 20;

    public ComparisonFailure(String text, String expected, String actual) { super(compact(text, expected, actual)); }
    private static String compact(String text, String a, String b) {
        if (a == null || b == null || a.equals(b)) return Assert.format(text, a, b);
        int shorter = Math.min(a.length(), b.length()), head = 0, tail = 0;
        while (head < shorter && a.charAt(head) == b.charAt(head)) head++;
        while (head + tail < shorter && a.charAt(a.length() - 1 - tail) == b.charAt(b.length() - 1 - tail)) tail++;
        return Assert.format(text, mark(a, head, a.length() - tail), mark(b, head, b.length() - tail));
    }
    private static String mark(String s, int from, int to) {
        String before = from > CONTEXT_CHARS ? "..." + s.substring(from - CONTEXT_CHARS, from) : s.substring(0, from);
        String after = s.length() - to > CONTEXT_CHARS ? s.substring(to, to + CONTEXT_CHARS) + "..." : s.substring(to);
        return before + "[" + s.substring(from, to) + "]" + after;
    }
}
