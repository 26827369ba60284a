// java.time, Date, Calendar and their formats.
import java.text.*;
import java.time.*;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.*;

public class Times extends Checks {
    public static void main(String[] args) throws Exception {
        for (long nanos : new long[] {0, 1, -1, 100_000_000, -1_500_000_000, 60_000_000_000L, -59_999_999_999L,
            -60_000_000_001L, 90_061_001_000_000L, -3_600_000_000_000L, 10_000_000_000L}) {
            Duration d = Duration.ofNanos(nanos);
            row(d, d.getSeconds(), d.getNano(), d.toMillis(), d.toNanos(), d.toMinutes(), d.toHoursPart(),
                d.hashCode(), d.abs(),
                d.multipliedBy(-3), d.dividedBy(7), d.plusMillis(1).minusDays(1), d.compareTo(Duration.ofMillis(5)),
                d.isZero());
        }
        row(Duration.ofMillis(Long.MAX_VALUE), Duration.ofMillis(Long.MAX_VALUE).toMillis(),
            Duration.of(90, ChronoUnit.MINUTES));
        show(() -> Duration.ofDays(Long.MAX_VALUE), () -> Duration.ofSeconds(Long.MAX_VALUE).toMillis(),
            () -> Duration.ZERO.dividedBy(0));
        Instant base = Instant.parse("2024-02-29T23:59:58.1234Z");
        for (long millis : new long[] {0, -1, 951782400000L, 1709251199999L, 1700000000120L, -62198755200001L,
            Long.MAX_VALUE}) {
            Instant t = Instant.ofEpochMilli(millis);
            row(t, t.toEpochMilli(), t.getEpochSecond(), t.hashCode(), t.isBefore(base), Duration.between(base, t),
                t.plusNanos(1),
                t.minus(1, ChronoUnit.DAYS), t.truncatedTo(ChronoUnit.HOURS), ChronoUnit.SECONDS.between(t, base));
        }
        for (ChronoUnit unit : List.of(ChronoUnit.MICROS, ChronoUnit.MILLIS, ChronoUnit.MINUTES,
            ChronoUnit.HALF_DAYS)) {
            row(unit, unit.getDuration(), base.truncatedTo(unit),
                unit.between(base, Instant.parse("2024-01-01T00:00:00Z")));
        }
        Random random = new Random(5);
        int hash = 0;
        for (int i = 0; i < 100; i++) {
            hash = 31 * hash + Instant.ofEpochMilli(random.nextLong() >> 18).toString().hashCode();
        }
        row(hash, Instant.now().isAfter(Instant.EPOCH));
        row(Duration.ofHours(1).dividedBy(Duration.ofSeconds(7)), base.plus(Duration.ofDays(1)));
        dates(base);
        legacyDates();
        Calendar one = Calendar.getInstance(), same = Calendar.getInstance();
        same.setTime(one.getTime());
        print(new HashSet<>(List.of(one, same)).size());
        SimpleDateFormat year = new SimpleDateFormat("y", Locale.US);
        row(year, year.equals(new SimpleDateFormat("y", Locale.US)), year.equals(new SimpleDateFormat("yy", Locale.US)),
            year.equals(new SimpleDateFormat("y", Locale.UK)), Locale.ROOT.hashCode(), Locale.ENGLISH.hashCode(),
            Locale.US.hashCode(), Locale.CHINA.hashCode());
    }

    static final String PATTERN = "y yy YYYY M MM MMM MMMM d dd D E EEEE a H HH h hh m mm s ss S SSS XXX Z 'at' '' 年";

    static void dates(Instant base) {
        for (String id : List.of("UTC", "Z", "+8", "-03:30", "+0545", "GMT+8", "UTC-0", "Asia/Shanghai")) {
            ZonedDateTime t = base.atZone(ZoneId.of(id));
            row(t, t.hashCode(), t.minusHours(30).toEpochSecond(), t.plusMonths(12), t.toLocalDate().hashCode(),
                t.toLocalTime().hashCode(), t.compareTo(base.atZone(ZoneOffset.UTC)), t.toLocalDateTime(),
                t.format(DateTimeFormatter.ofPattern(PATTERN)),
                t.toLocalDate().atStartOfDay(ZoneId.of(id)).toInstant());
        }
        LocalDateTime first = LocalDateTime.of(2019, 12, 30, 0, 5);
        DateTimeFormatter plain = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.CHINA);
        for (LocalDateTime t : List.of(first, first.plusSeconds(1), LocalDateTime.parse("2020-03-31T12:00:00.12"),
            LocalDateTime.parse("2019-12-07 01:02:03", plain), LocalDateTime.ofInstant(base, ZoneOffset.ofHours(-5)))) {
            row(t, t.hashCode(), t.equals(first), t.compareTo(first), t.isAfter(first), t.isBefore(first),
                t.minusMonths(1), t.minusDays(400).plusMinutes(61), t.minus(2, ChronoUnit.HOURS).minusSeconds(1),
                t.truncatedTo(ChronoUnit.DAYS), t.toInstant(ZoneOffset.of("+8")), t.toEpochSecond(ZoneOffset.UTC),
                t.format(DateTimeFormatter.ISO_LOCAL_DATE_TIME), t.format(DateTimeFormatter.ofPattern("YYYY uuuu hh")),
                Duration.between(first, t), ChronoUnit.HOURS.between(t, first), t.toLocalTime(),
                ChronoUnit.DAYS.between(LocalDate.of(2020, 1, 1), t.toLocalDate()), t.getYear(), t.getMonthValue(),
                t.getDayOfMonth(), t.getHour(), t.getMinute(), t.getSecond(),
                LocalDateTime.of(first.toLocalDate(), t.toLocalTime()), t.toLocalDate().compareTo(first.toLocalDate()));
        }
        row(plain.withZone(ZoneId.of("GMT+8")).format(base), ZoneId.systemDefault(), LocalDate.now().getYear() > 2000,
            LocalDateTime.now().isAfter(first), ZonedDateTime.now().toInstant().isAfter(Instant.EPOCH));
    }

    static void legacyDates() throws ParseException {
        DateFormat plain = new SimpleDateFormat("yyyy-MM-dd HH:mm:ss");
        for (Date date : List.of(new Date(-1), plain.parse("2019-12-29 12:00:09"), plain.parse("2020-1-32 25:1:1"),
            new SimpleDateFormat("yyyyMMddHHmmssSSS").parse("20240131235958007"), new Date(120, 13, 31))) {
            row(date, date.getTime(), date.hashCode(), date.toInstant(), date.before(new Date(0)),
                new SimpleDateFormat(PATTERN).format(date), new SimpleDateFormat().format(date.getTime()),
                String.format("%tF %<tT %<tR|%<tY %<tm %<td %<tH %<tM %<tS %<-5tL|", date));
            Calendar calendar = Calendar.getInstance();
            calendar.setTime(date);
            List<Object> steps = new ArrayList<>();
            for (int field : new int[] {Calendar.MONTH, Calendar.YEAR, Calendar.DATE, Calendar.HOUR_OF_DAY,
                Calendar.MINUTE, Calendar.SECOND, Calendar.MILLISECOND}) {
                calendar.add(field, field < Calendar.DATE ? 1 : -45);
                steps.add(calendar.get(field) + " " + calendar.getTimeInMillis());
            }
            calendar.set(2023, 1, 31, 24, 0, 61);
            calendar.set(Calendar.MONTH, 2);
            row(steps, calendar.getTime());
        }
        show(() -> plain.format("text"), () -> String.format("%tT", "text"), () -> String.format("%tT %tF", 5L, null),
            () -> String.format("%tF", LocalDate.of(2020, 2, 29)));
    }
}
