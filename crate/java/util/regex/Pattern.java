// A pattern is translated for Vm.find; what has no equivalent there stops the program.
package java.util.regex;

import java.util.*;
import steplog.Vm;

public final class Pattern implements java.io.Serializable {
    public static final int CASE_INSENSITIVE = 2, DOTALL = 32;
    private static final String TERMINATORS = "\n\r\205\u2028\u2029";
    private static final String POSIX_CLASSES = " Lower Upper ASCII Alpha Digit Alnum Punct Blank Cntrl XDigit Space ";
    private final String source;
    private final StringBuilder translated = new StringBuilder();
    private final List<String> groupNames = new ArrayList<>(); // null for a group without a name
    private final boolean ignoresCase; // by its flags, whatever its source says
    private boolean hasBoundary, hasInnerDollar, endsInDollar;
    private int at, flags;
    /** The one text that it matches, if it is that simple. Most calls of `split` then need no Vm.find. */
    private String plain;
    /** The last text that was found to be ASCII, where both engines have the same word boundaries. */
    private String asciiText;

    private Pattern(String source, int flags) {
        this.source = source;
        require((flags & ~(CASE_INSENSITIVE | DOTALL)) == 0);
        this.flags = flags;
        ignoresCase = (flags & CASE_INSENSITIVE) != 0;
        alternatives();
        require(at == source.length());
        boolean isEscaped = at == 2 && source.charAt(0) == '\\' && source.charAt(1) < 'A';
        boolean isLiteral = at > 0;
        for (char c : source.toCharArray()) isLiteral &= "\\[(.^$|*+?{".indexOf(c) < 0;
        if (flags == 0 && (isLiteral || isEscaped || source.equals("\\|"))) plain = source.substring(isLiteral ? 0 : 1);
    }
    public static Pattern compile(String regex) { return new Pattern(regex, 0); }
    public static Pattern compile(String regex, int flags) { return new Pattern(regex, flags); }
    public static boolean matches(String regex, CharSequence text) { return compile(regex).matcher(text).matches(); }
    public static String quote(String text) { return "\\Q" + text.replace("\\E", "\\E\\\\E\\Q") + "\\E"; }
    public Matcher matcher(CharSequence text) { return new Matcher(this, text.toString()); }
    public String pattern() { return source; }
    public String toString() { return source; }
    public String[] split(CharSequence text) { return split(text, 0); }
    public String[] split(CharSequence input, int limit) {
        String text = input.toString();
        List<String> parts = new ArrayList<>();
        int done = 0;
        for (Matcher matcher = matcher(text); (limit <= 0 || parts.size() < limit - 1) && matcher.find(); ) {
            if (matcher.end() > 0) parts.add(text.substring(done, matcher.start()));
            done = matcher.end();
        }
        parts.add(text.substring(done));
        int count = parts.size();
        while (limit == 0 && done > 0 && count > 0 && parts.get(count - 1).isEmpty()) parts.remove(--count);
        return parts.toArray(new String[0]);
    }

    private void require(boolean supported) { if (!supported) Vm.unsupported("the regular expression " + source); }
    private boolean skip(String text) { return source.startsWith(text, at) && (at += text.length()) > 0; }
    private int next() {
        require(at < source.length());
        int c = source.codePointAt(at);
        at += Character.charCount(c);
        return c;
    }
    private String until(String end) {
        int begin = at;
        while (!skip(end)) next();
        return source.substring(begin, at - end.length());
    }
    /** Up to a closing parenthesis. Like `atom`, it returns whether that can match the empty string. */
    private boolean alternatives() {
        boolean anyEmpty = false, empty = true;
        while (at < source.length() && source.charAt(at) != ')') {
            if (skip("|")) { translated.append('|'); anyEmpty |= empty; empty = true; }
            else if (skip("(?i)")) flags |= CASE_INSENSITIVE;
            else if (skip("(?s)")) flags |= DOTALL;
            else empty &= quantifier(atom());
        }
        return anyEmpty || empty;
    }
    private boolean quantifier(boolean empty) {
        int begin = at;
        String counts = skip("*") ? "0," : skip("+") ? "1," : skip("?") ? "0,1" : skip("{") ? until("}") : null;
        if (counts == null) return empty;
        // The engines end a loop differently after an empty iteration.
        require((!empty || counts.equals("0,1")) && Vm.find("^\\d+(,\\d*)?$", counts, 0).length > 0);
        skip("?");
        translated.append(source.substring(begin, at));
        return empty || counts.startsWith("0");
    }
    private boolean atom() {
        int begin = at, outerFlags = flags;
        if (skip("(")) {
            require(!skip("?<=") && !skip("?<!"));
            if (source.startsWith("?i:", at)) flags |= CASE_INSENSITIVE;
            if (skip("?:") || skip("?i:")) translated.append("(?:");
            else { groupNames.add(skip("?<") ? until(">") : null); translated.append('('); }
            boolean empty = alternatives();
            translated.appendCodePoint(next());
            flags = outerFlags;
            return empty;
        }
        if (skip("\\Q")) {
            for (int c : until("\\E").codePoints().toArray()) translated.append("[" + range(c, c) + "]");
            return at - begin == 4;
        }
        if (skip("$")) {
            if (at == source.length()) endsInDollar = true; else hasInnerDollar = true;
            translated.append(endsInDollar ? "" : "\\z");
            return true;
        }
        if (skip("^") || skip("\\A") || skip("\\z") || (skip("\\b") || skip("\\B")) && (hasBoundary = true)) {
            translated.append(source.substring(begin, at));
            return true;
        }
        require("*+?{".indexOf(source.charAt(at)) < 0);
        if (skip(".")) translated.append((flags & DOTALL) != 0 ? "(?s:.)" : "[^" + TERMINATORS + "]");
        else if (skip("[")) {
            String set = skip("^") ? "[^" : "[";
            do { require(!skip("[") && !skip("&&")); set += member(true); } while (!skip("]"));
            translated.append(set + "]");
        } else translated.append("[" + member(false) + "]");
        return false;
    }
    /** A predefined class, a character or a range, as it is written between brackets. */
    private String member(boolean inSet) {
        if (source.startsWith("\\", at) && at + 1 < source.length() && "dDsSwW".indexOf(source.charAt(at + 1)) >= 0) {
            return source.substring(at, at += 2);
        }
        boolean negated = skip("\\P{");
        if (negated || skip("\\p{")) {
            String name = until("}");
            require(POSIX_CLASSES.contains(" " + name + " "));
            if ((flags & CASE_INSENSITIVE) != 0 && (name.equals("Lower") || name.equals("Upper"))) name = "Alpha";
            return (negated ? "[:^" : "[:") + name.toLowerCase() + ":]";
        }
        int first = character();
        boolean isRange = inSet && !source.startsWith("-]", at) && skip("-");
        require(!isRange || !skip("["));
        return range(first, isRange ? character() : first);
    }
    private int character() {
        if (!skip("\\")) return next();
        int c = next(), control = "tnrfae".indexOf(c);
        if (control >= 0) return "\t\n\r\f\7\33".charAt(control);
        if (c != 'u' && c != 'x') { require(c > 127 || !Character.isLetterOrDigit(c)); return c; }
        String hex = c == 'x' && skip("{") ? until("}") : "";
        if (hex.isEmpty()) for (int i = c == 'u' ? 4 : 2; i > 0; i--) hex += (char) next();
        require(Vm.find("^[[:xdigit:]]{1,6}$", hex, 0).length > 0);
        return Integer.parseInt(hex, 16);
    }
    // Case is folded here, because regex-lite folds only one case of a range that has both.
    private String range(int first, int last) {
        String range = "\\x{" + Integer.toHexString(first) + "}-\\x{" + Integer.toHexString(last) + "}";
        for (int c = Math.max(first, 'A'); (flags & CASE_INSENSITIVE) != 0 && c <= Math.min(last, 'z'); c++) {
            if (c <= 'Z' || c >= 'a') range += (char) (c ^ 32);
        }
        return range;
    }
    /** The bounds of each group, or null. */
    int[] search(String text, int from, boolean anchored, boolean whole) {
        if (plain != null && !anchored) {
            int start = text.indexOf(plain, from);
            return start < 0 ? null : new int[] {start, start + plain.length()};
        }
        char last = text.isEmpty() ? ' ' : text.charAt(text.length() - 1);
        // `$` also matches before a last line terminator. At the pattern's end it becomes a group that is cut off.
        boolean cut = endsInDollar && !whole, terminated = TERMINATORS.indexOf(last) >= 0;
        require(!terminated || !hasInnerDollar && (!cut || last == '\n' && !text.endsWith("\r\n")));
        require(!hasBoundary || text == asciiText || Vm.find("[^\\x00-\\x7f]", text, 0).length == 0);
        if (hasBoundary) asciiText = text;
        require(from == 0 || text.codePointAt(from - 1) < 0x10000);
        String regex = (anchored ? "\\A(?:" : "(?:") + translated + (cut ? "(\n?)\\z)" : whole ? ")\\z" : ")");
        int[] match = Vm.find(regex, text, from);
        require(match != null);
        if (cut && match.length > 0 && match[match.length - 2] >= 0) match[1] = match[match.length - 2];
        return match.length == 0 ? null : match;
    }
}
