// String, StringBuilder, Character and the charsets.
import java.nio.charset.*;
import java.util.*;

public class Texts extends Checks {
    public static void main(String[] args) throws Exception {
        for (String s : new String[] {"", " \t", "Hello, World", " ab ab\u2003", "订单-😀-Straße", "ΟΔΟΣ İ",
            "a\r\nb\n\n"}) {
            row(s.length(), s.hashCode(), s.isBlank(), s.trim(), s.strip(), s.toUpperCase(),
                s.toLowerCase(Locale.ROOT));
            row(s.indexOf("ab"), s.indexOf('b', 3), s.indexOf("", 99), s.lastIndexOf("ab"), s.lastIndexOf('l', 5),
                s.indexOf(0x1f600), s.lastIndexOf(""), s.indexOf(-1), s.indexOf('a', -5), s.startsWith("b", 2),
                s.endsWith("ld"));
            row(s.replace("ab", "abab"), s.replace('l', 'L'), s.replace("", "-").length(), s.repeat(3),
                s.lines().count());
            row(s.compareTo("Hello"), s.compareToIgnoreCase("HELLO, x"), s.equalsIgnoreCase("hello, world"));
            row(s.chars().sum(), s.codePoints().toArray(),
                new StringBuilder(s).reverse());
            for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.US_ASCII,
                Charset.forName("latin1"))) {
                row(charset, s.getBytes(charset), new String(s.getBytes("utf8"), charset).hashCode());
            }
        }
        String text = "abc";
        row(new String(text) == text, new String(text).intern() == text, text.trim() == text,
            text.substring(0) == text);
        row(String.join("/", "a", null, "c"), String.join("", List.of("x", "y")),
            String.valueOf(new char[] {'h', 'i'}));
        row(new String(new byte[] {-1, 65, -28, -72}), "\ud800".getBytes(), new String(text.getBytes(), 1, 2));
        show(() -> text.charAt(3), () -> text.substring(2, 1), () -> text.substring(4), () -> text.repeat(-1),
            () -> text.codePointAt(-1), () -> new String(new char[2], 1, 2), () -> new String(new byte[2], 3, 0));
        for (char c : "😀\n".toCharArray()) System.out.print(c);

        StringBuilder b = new StringBuilder().append(1).append(2L).append('c').append(1.1f).append(1.1).append(true);
        row(b.append((Object) null).append(new char[] {'x'}).append("hello", 1, 3).appendCodePoint(0x1f600).toString());
        row(b.insert(0, 'q').insert(2, 0.1f).delete(5, 8).deleteCharAt(0).replace(1, 3, "---").toString(),
            b.indexOf("t"));
        b.setLength(4);
        b.setCharAt(0, 'Z');
        row(b.delete(3, 99), b.length(), b.substring(1), new StringBuffer("a").append(1).reverse(), b.isEmpty());
        show(() -> b.charAt(3), () -> b.deleteCharAt(-1), () -> b.insert(4, "x"), () -> b.delete(4, 9),
            () -> b.substring(2, 9), () -> b.replace(2, 1, ""), () -> b.append("ab", 1, 3));

        for (char c : "aZ5_ \n\u00a0éßªǅΩя中５Ａ，\u3000²".toCharArray()) {
            row((int) c, Character.isLetter(c), Character.isDigit(c), Character.isWhitespace(c),
                Character.isUpperCase(c),
                Character.isLowerCase(c), Character.toUpperCase(c), Character.toLowerCase(c), Character.digit(c, 16));
        }
        row(Character.forDigit(11, 16),
            Character.valueOf('a') == Character.valueOf('a'));
        row(new String(new int[] {65, 0x1f600}, 1, 1),
            b.insert(1, "hello", 1, 3).insert(0, new char[] {'x', 'y'}, 1, 1));
    }

    static void row(Object... values) { System.out.println(Arrays.deepToString(values).replace("\r", "\\r")); }
}
