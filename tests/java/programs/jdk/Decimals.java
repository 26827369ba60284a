import java.math.*;
import java.util.*;

public class Decimals extends Checks {
    public static void main(String[] args) {
        BigDecimal rate = new BigDecimal("-0.30");
        for (String text : "0 0.00 2.5 -2.5 3.5 -.04 +1234.565 1e3 1.20E-8 99999999.99".split(" ")) {
            BigDecimal it = new BigDecimal(text);
            row(it, it.toPlainString(), it.scale(), it.hashCode(), it.intValue(), it.doubleValue(), it.add(rate),
                it.subtract(rate), it.multiply(rate), it.divide(rate, 2, RoundingMode.HALF_UP), it.compareTo(rate),
                it.equals(BigDecimal.ZERO), String.format("%,.2f %<.0f", it));
            print(Arrays.stream(RoundingMode.values()).limit(7).map(mode -> it.setScale(0, mode)).toList());
        }
        show(() -> BigDecimal.valueOf(19.99), () -> BigDecimal.valueOf(1e7), () -> new BigDecimal(0.375),
            () -> new BigDecimal(100.0), () -> rate.setScale(0), () -> new BigDecimal("1,5"), () -> new BigDecimal(""),
            () -> rate.divide(BigDecimal.ZERO, 2, RoundingMode.UP));
    }
}
