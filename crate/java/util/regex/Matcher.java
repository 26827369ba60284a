package java.util.regex;

import java.util.function.Function;

public final class Matcher implements MatchResult {
    private final Pattern pattern;
    private String text;
    private int[] match;
    private int from, appended;

    Matcher(Pattern pattern, String text) { this.pattern = pattern; this.text = text; }
    public static String quoteReplacement(String text) { return text.replace("\\", "\\\\").replace("$", "\\$"); }
    public Pattern pattern() { return pattern; }
    public String toString() {
        return "java.util.regex.Matcher[pattern=" + pattern + " region=0," + text.length() + " lastmatch="
            + (match == null ? "" : group()) + "]";
    }
    public Matcher reset() { match = null; from = appended = 0; return this; }
    public Matcher reset(CharSequence input) { text = input.toString(); return reset(); }
    private boolean found(int[] match) {
        this.match = match;
        if (match != null) from = match[1] == match[0] ? match[1] + 1 : match[1];
        return match != null;
    }
    public boolean matches() { return found(pattern.search(text, 0, true, true)); }
    public boolean lookingAt() { return found(pattern.search(text, 0, true, false)); }
    public boolean find() { return found(from > text.length() ? null : pattern.search(text, from, false, false)); }
    public boolean find(int start) {
        if (start < 0 || start > text.length()) throw new IndexOutOfBoundsException("Illegal start index");
        reset().from = start;
        return find();
    }
    private int bound(int group, int side, String unmatched) {
        if (match == null) throw new IllegalStateException(unmatched);
        if (group < 0 || group > groupCount()) throw new IndexOutOfBoundsException("No group " + group);
        return match[2 * group + side];
    }
    public int groupCount() { return pattern.groupNames.size(); }
    public int start() { return start(0); }
    public int start(int group) { return bound(group, 0, "No match available"); }
    public int end() { return end(0); }
    public int end(int group) { return bound(group, 1, "No match available"); }
    public int start(String name) { return start(named(name)); }
    public int end(String name) { return end(named(name)); }
    public String group() { return group(0); }
    public String group(int n) { return bound(n, 0, "No match found") < 0 ? null : text.substring(start(n), end(n)); }
    public String group(String name) { return group(named(name)); }
    private int named(String name) { bound(0, 0, "No match found"); return named(name, "<" + name + ">"); }
    private int named(String name, String shown) {
        if (!pattern.groupNames.contains(name)) throw new IllegalArgumentException("No group with name " + shown);
        return pattern.groupNames.indexOf(name) + 1;
    }
    private int digit(String text, int at) { return at < text.length() ? "0123456789".indexOf(text.charAt(at)) : -1; }
    public Matcher appendReplacement(StringBuilder out, String with) { out.append(replacement(with)); return this; }
    public Matcher appendReplacement(StringBuffer out, String with) { out.append(replacement(with)); return this; }
    /** With the text before the match. */
    private StringBuilder replacement(String with) {
        StringBuilder out = new StringBuilder(text.substring(appended, start()));
        for (int i = 0; i < with.length(); ) {
            char c = with.charAt(i++);
            if (i == with.length() && (c == '\\' || c == '$')) throw new IllegalArgumentException(
                c == '$' ? "Illegal group reference: group index is missing" : "character to be escaped is missing");
            if (c != '$') { out.append(c == '\\' ? with.charAt(i++) : c); continue; }
            int group = digit(with, i++), close = with.indexOf('}', i);
            if (with.charAt(i - 1) == '{' && close > i) {
                group = named(with.substring(i, close), with.substring(i - 1, close + 1));
                i = close + 1;
            } else if (group < 0) throw new IllegalArgumentException("Illegal group reference");
            else while (digit(with, i) >= 0 && group * 10 + digit(with, i) <= groupCount()) {
                group = group * 10 + digit(with, i++);
            }
            if (start(group) >= 0) out.append(group(group));
        }
        appended = end();
        return out;
    }
    public StringBuilder appendTail(StringBuilder out) { return out.append(text.substring(appended)); }
    public StringBuffer appendTail(StringBuffer out) { return out.append(text.substring(appended)); }
    public String replaceAll(String with) { return replace(match -> with, true); }
    public String replaceFirst(String with) { return replace(match -> with, false); }
    public String replaceAll(Function<MatchResult, String> with) { return replace(with, true); }
    public String replaceFirst(Function<MatchResult, String> with) { return replace(with, false); }
    private String replace(Function<MatchResult, String> with, boolean all) {
        StringBuilder out = new StringBuilder();
        for (boolean more = reset().find(); more; more = all && find()) appendReplacement(out, with.apply(this));
        return text.changed(appendTail(out).toString());
    }
}
