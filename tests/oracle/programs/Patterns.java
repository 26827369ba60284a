// Records what RE2/J, the regular expression library of Kafka's brokers, makes of written and random patterns.
//
//   kafka run programs/Patterns.java ../fixtures/broker/patterns.json.gz 3000
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.io.FileOutputStream;
import java.util.*;
import java.util.zip.GZIPOutputStream;

public class Patterns {
    static final String WRITTEN = """
        orders\\..* orders\\.[\\w-.]+ orders.*+ orders.++ orders.?+ orders.{1,9}+ orders.*? orders.*?? *orders ([ a)(b
        [\\w-] [-\\w] [\\d-a] [a-\\d] [.-\\w] [a-z-_]+ [a-z&&[^b]] [a[b]] [a--b] [a~~b] []a] [^]a] [] [^] [b-a] [a-
        a{2} a{2,} a{,2} a{1,2} a{2,1} a{01} a{1,02} a{1000} a{1001} a{1,1001} a{99999999999} a{ a{1 {1} a{1}{2} a{0}
        (?i)ORDERS.* (?i:A)b (a(?i)b)a (?i)a|b (?i-i)A (?-)a (?i-:a) (?)a (?x)a (?u)a (?R)a (?U)a+ (?ii)A a+(?i)? (?i)[X-b]
        (?=a)a (?!b)a (?<=a)b (?<!a)b (?>a) (?#c)a (?P<n>a) (?<n>a) (?<1>a) (?<n>a)(?<n>b) (?<a.b>a) (?<>a) (?P=n) (a)\\1
        \\Qorders.eu\\E.* \\Qa.b \\Q\\E* a\\Q\\E* \\Qab\\E+ [\\Qa\\E] a\\E \\Aa\\z a\\Z \\Ga \\<a\\> \\ba\\b a\\Bb [\\b] \\b{start}a
        \\141 \\55 \\0 \\8 \\x61 \\x6 \\x{61} \\x{} \\x{+61} \\x{110000} \\x{d800} [\\x{d800}-\\x{e000}a] \\u0061 \\e \\h \\R \\C \\_ a\\
        \\pL+ \\PL \\p{^L} \\P{^L} \\p \\p{ \\p{} \\p{Alpha} \\p{IsLatin} \\p{latin} [[:word:]-]+ [[:foo:]] [:alpha:] [[:] [[:a]
        {* \\{* \\Q{\\E* a.b (?s)a.b a$\\n^b (?m)a$\\n^b a[^x]b ^* $+ \\b? (|a) a||b () (*) (?:+) a|* 订单.* [一-龥]+ \\订单 \\W+ [^a]+ \\p{Any}+
        """;
    static final String[] PIECES = """
        a a b A Z 0 1 _ - - . . , : \\. \\- \\w \\W \\d \\D \\s \\S \\b \\B \\A \\z ^ $ | | ( ( ) ) ) (?: (?i) (?i: (?-i) (?s) (?m)
        (?<n> (? [ [ [^ ] ] ] a-z A-Z 0-9 [a-z] [^a] [\\w-.] * * + + ? ? { } {2} {1,} {0,2} \\ \\Q \\E \\x \\x2d \\pL \\p{Lu}
        \\P{Ll} [:alpha:] [:^lower:] [: :] && ~~ .* .*""".split("\\s+");

    public static void main(String[] arguments) throws Exception {
        var names = new ArrayList<>(List.of(
            "", "orders", "orders.eu-west", "ORDERS_2", "aa", "ab", "aB", "Ab", "aBa", "aBA", "aaa", "a-b", "a.b", "a0", "01",
            "a\nb", "a{", "a{1", "a{01}", "a{,2}", "a]", "<a>"));
        for (char c = 0; c < 128; c++) names.add(String.valueOf(c));

        var patterns = new LinkedHashSet<>(List.of(WRITTEN.trim().split("\\s+")));
        var classes = new ArrayList<>(List.of("\\d", "\\D", "\\s", "\\S", "\\w", "\\W", "\\a", "\\f", "\\n", "\\r", "\\t", "\\v"));
        for (String name : "alnum alpha ascii blank cntrl digit graph lower print punct space upper word xdigit".split(" ")) {
            classes.addAll(List.of("[:" + name + ":]", "[:^" + name + ":]"));
        }
        for (String name : unicodeClasses()) classes.add("\\p{" + name + "}");
        for (String one : classes) patterns.addAll(List.of("[" + one + "]", "(?i)[^" + one + "]"));

        var random = new Random(1);
        while (patterns.size() < Integer.parseInt(arguments[1])) {
            var pattern = new StringBuilder();
            for (int left = 1 + random.nextInt(6); left > 0; left--) pattern.append(PIECES[random.nextInt(PIECES.length)]);
            patterns.add(random.nextInt(4) == 0 ? "[" + pattern + "]" : pattern.toString());
        }

        var recording = new TreeMap<String, Object>();
        recording.put("names", names);
        recording.put("patterns", patterns.stream().map(pattern -> List.of(pattern, answer(pattern, names))).toList());
        try (var file = new GZIPOutputStream(new FileOutputStream(arguments[0]))) {
            new ObjectMapper().writeValue(file, recording);
        }
    }

    static Set<String> unicodeClasses() throws Exception {
        var names = new TreeSet<String>();
        for (String table : List.of("CATEGORIES", "SCRIPTS")) {
            var field = Class.forName("com.google.re2j.UnicodeTables").getDeclaredField(table);
            field.setAccessible(true);
            ((Map<?, ?>) field.get(null)).keySet().forEach(name -> names.add((String) name));
        }
        return names;
    }

    static String answer(String source, List<String> names) {
        try {
            Pattern pattern = Pattern.compile(source);
            var matches = new StringBuilder();
            for (String name : names) matches.append(pattern.matcher(name).matches() ? '1' : '0');
            return matches.toString();
        } catch (PatternSyntaxException e) {
            return e.getDescription();
        }
    }
}
