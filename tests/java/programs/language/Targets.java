// Expressions whose value or overload depends on their target, and flow rules that are easy to miss.
import java.util.*;

public class Targets {
    static String text = "field";
    static int[] numbers;
    static String[] texts = {null};
    static RuntimeException exception;

    record Box<T extends Number>(T value) {}

    static void print(Object line) { System.out.println(line); }
    static <T> T same(T value) { return value; }
    static String kind(Object value) { return "Object"; }
    static String kind(Number value) { return "Number"; }
    static String kind(CharSequence value) { return "CharSequence"; }
    static int size(List<String> list) { return list.size(); }
    static int once(boolean again) { do { return 1; } while (again); }
    static int discarded() { try { throw new Exception(); } finally { return 2; } }
    static int sum(int n) { return n == 0 ? 0 : n + sum(n - 1); }

    static void fails(Runnable action) {
        try { action.run(); } catch (NullPointerException e) { print(e.getMessage()); }
    }

    public static void main(String[] args) {
        boolean yes = args.length == 0;
        Integer none = null;
        print(switch (args.length) { case 0 -> 1; default -> 2.0; });
        System.out.println(switch (args.length) { case 0 -> 1; default -> 2.0; });
        print(yes ? same(1) : 2.0);
        print("" + (yes ? same(1) : 2.0));
        print(yes ? switch (args.length) { case 0 -> 1; default -> 2.0; } : "text");
        print(yes ? (yes ? 1 : same(2.0)) : 3f);
        Object number = yes ? switch (args.length) { default -> 1; } : 2.0;
        print(number);
        Integer unboxed = yes ? same(none) : 0;
        print(unboxed);
        print(kind(yes ? "a" : new StringBuilder()) + " " + size(yes ? new ArrayList<>() : null));
        Box<?> box = new Box<>(1);
        print(kind(box.value()) + " " + box.value().intValue());

        print(once(yes) + " " + discarded() + " " + sum(5000));
        Object object = "pattern";
        while (!(object instanceof String text)) object = "";
        print(text);
        char letter = 'a';
        print("" + switch (text.length()) { case 7 -> 66; case 1 -> 'c'; default -> letter; }
            + switch (text.length()) { case 7 -> 66; case 1 -> letter; default -> letter; });

        fails(() -> print(numbers[0]));
        fails(() -> numbers[0] = 1);
        fails(() -> texts[0].length());
        fails(() -> { throw exception; });
    }
}
