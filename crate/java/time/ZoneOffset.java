package java.time;

import steplog.*;

public final class ZoneOffset extends ZoneId {
    public static final ZoneOffset UTC = new ZoneOffset(0);

    private ZoneOffset(int offset) { super(null, offset); }
    public static ZoneOffset ofHours(int hours) { return of(String.format("%+d", hours)); }
    public static ZoneOffset of(String id) {
        if (!id.matches("Z|[+-](\\d|(0\\d|1[0-7])(:?[0-5]\\d)?)")) Vm.unsupported("the time zone " + id);
        String digits = id.substring(1).replace(":", "");
        int n = Integer.parseInt(digits.length() > 2 ? digits : digits + "00"), seconds = n / 100 * 3600 + n % 100 * 60;
        return n == 0 ? UTC : new ZoneOffset(id.startsWith("-") ? -seconds : seconds);
    }
}
