// String.format and printf.
import java.util.*;

public class Formats extends Checks {
    public static void main(String[] args) {
        for (Object n : new Object[] {0, -5, 1234567, Long.MIN_VALUE, (short) -2, (byte) -3, null}) {
            System.out.printf("%d|%<8d|%<-8d|%<08d|%<+d|%< d|%<,d|%<(d|%<(,012d|%<x|%<#X|%<#010x|%<o|%<#o%n", n);
        }
        Object[] reals = {0.0, -0.0, 0.5, 1.005, 2.5, 0.125, -999.9996, 1234567.891, 1e-7, 0.05, 2e23, 1.1f, Double.NaN,
            Double.NEGATIVE_INFINITY, null};
        for (Object d : reals) {
            System.out.printf("%f|%<.0f|%<.1f|%<.2f|%<,.3f|%<010.2f|%<-9.1f|%<+.20f|%<(.1f|%<e|%<.0e|%<12.2E%n", d);
            System.out.printf("%g|%<.0g|%<,.9g|%<+012.3G|%<h|%<-9.3H|%n", d);
        }
        for (Object s : new Object[] {"text", "", "中文", null, true, false, 1.0, List.of(1, 2)}) {
            System.out.println("%s|%<6s|%<-6s|%<.2s|%<S|%<b|%<6B|".formatted(s));
        }
        row(String.format("%2$s %s %1$s %s %<s 100%% %3%", "a", "b"),
            String.format(Locale.US, "%c%C%3c", 'a', 98, 0x1f600));
        show(() -> String.format("%d", "x"), () -> String.format("%f", 1), () -> String.format("%X", 1.0),
            () -> String.format("%s %-5s", 1), () -> String.format("%y"), () -> String.format("100%"),
            () -> String.format("%.2d", 1), () -> String.format("%c", "c"),
            () -> String.format("%s", (Object[]) null), () -> String.format("%3$s", 1), () -> String.format("%ld", 1),
            () -> System.out.printf("printed %d, %d", 1, "x"), () -> System.out.printf("not printed %d %q", 1));
        Random random = new Random(3);
        StringBuilder all = new StringBuilder();
        for (int i = 0; i < 500; i++) {
            all.append(String.format("%." + i % 18 + "f %<." + i % 7 + "e",
                random.nextInt() / (i % 2 == 0 ? 1e3 : 7e9)));
        }
        row(all.length(), all.toString().hashCode());
        show(() -> String.format("%5.f", 1.0), () -> String.format("%-5"), () -> String.format("%$s", 1));
    }
}
