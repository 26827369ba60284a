package java.time;

abstract class Dated<T> extends Moment<T> {
    Dated(Instant local, ZoneId zone) { super(local, zone); }
    public int getYear() { return fields.year; }
    public int getMonthValue() { return fields.month; }
    public int getDayOfMonth() { return fields.day; }
    public T plusDays(long days) { return at(local.plus(Duration.ofDays(days))); }
    public T plusMonths(long months) { return at(fields.plusMonths(months)); }
    public T minusDays(long days) { return plusDays(-days); }
    public T minusMonths(long months) { return plusMonths(-months); }
}
