// Pattern, Matcher, and the methods of String that take a regular expression.
import java.util.*;
import java.util.regex.*;

public class Regexes extends Checks {
    public static void main(String[] args) {
        String[] patterns = {",", "", "|", "\\|", ".", "\\s+", "\\s*,\\s*", "\\W+", "[^a-c\\d]", "[]a-]", "[\\w.-]+",
            "a*", "a+?",
            "(a)|(b)", "^\\s+|\\s+$", "c$", "(?i)A(B)?", "\\bb", "\\p{Upper}|[\\P{Alnum}]", "\\Q.\\E", "\\d{1,2}",
            "(?s)a.*",
            "(?:a|ab)(c|bcd)?", "\\x41|\\t", "}|]", "[+-]?\\d+(\\.\\d+)?$", "(a*)?b"};
        for (String regex : patterns) {
            System.out.println(regex);
            for (String text : new String[] {"", ",a, b,,", "abcd", " A|b.c\n", "-12.5", "a\r]b"}) {
                String line = Arrays.deepToString(new Object[] {text.split(regex), text.split(regex, -1).length,
                    text.split(regex, 2), text.replaceAll(regex, "<$0>"), text.matches(regex)});
                System.out.print(line.replace("\n", "\\n").replace("\r", "\\r"));
            }
            System.out.println();
        }
        Matcher m = Pattern.compile("(?<key>[\\u4e00-\\u9fa5a-z]+)=(\\d+)?",
            Pattern.CASE_INSENSITIVE).matcher("😀订单=12;B=;");
        show(() -> m.group(), () -> m.start());
        while (m.find()) row(m.group(), m.group("key"), m.group(2), m.start(), m.end(1), m.start(2), m.groupCount());
        row(m.matches(), m.lookingAt(), m.find(8), m.group(), m.replaceAll("$2\\$${key}$12"), m.replaceFirst(""),
            m.pattern());
        show(() -> m.replaceAll("$3"), () -> m.replaceAll("$"), () -> m.replaceAll("$x"), () -> m.replaceAll("\\"),
            () -> m.replaceAll("${no}"), () -> m.group("no"), () -> m.find(99));
        StringBuilder out = new StringBuilder();
        for (m.reset("a=1 b=2."); m.find(); ) m.appendReplacement(out, Matcher.quoteReplacement("$" + m.group(2)));
        row(m.appendTail(out), "a.\\Eb".split(Pattern.quote(".\\E")), Pattern.matches("orders-.*", "orders-eu"));
        row(m.replaceAll(match -> match.group(1).toUpperCase()), m.find(0), m.start("key"), m.end("key"));
        row("a, ".repeat(8000).split(", ").length, "aaab".split("aa"), "a]}b".replaceAll("]}", "$0$0"));
        row(m.reset("a=1").toString(), m.find(), m.toString(), "word ".repeat(8000).split("\\s+").length);
        // In quadratic time, each would reach the limit of a busy program.
        for (String regex : new String[] {"^x|,", ",.*?b", "\\bb"}) row(regex, "a, b ".repeat(10000).split(regex).length);
        String text = ("a b" + " ".repeat(300) + ", " + "😀".repeat(150) + "c\nab,").repeat(7);
        for (String regex : new String[] {"\\s+", "\\s*,\\s*", "(a)[^c]*c|(b)", "b.*c|b", "😀+c|😀{50}", "^a|c", "\\S+"}) {
            row(regex, Arrays.hashCode(text.split(regex)), text.replaceAll(regex, "<$0>").hashCode());
        }
    }
}
