// Streams: results, laziness and the order of side effects.
import static java.util.stream.Collectors.*;

import java.util.*;
import java.util.stream.*;

public class Streams extends Checks {
    record Sale(String shop, int count, double price) {}

    static <T> T seen(String stage, T value) { System.out.print(stage + value + " "); return value; }

    public static void main(String[] args) {
        Random random = new Random(5);
        for (int round = 0; round < 150; round++) {
            List<Integer> source = new ArrayList<>();
            for (int i = random.nextInt(6); i > 0; i--) source.add(random.nextInt(9));
            Stream<Integer> s = switch (random.nextInt(5)) {
                case 0 -> new TreeSet<>(source).stream();
                case 1 -> Stream.iterate(1, n -> seen("i", n + 2)).limit(4);
                case 2 -> IntStream.range(2, 6).boxed();
                default -> source.stream();
            };
            for (int stages = random.nextInt(5); stages > 0; stages--) s = extend(s, random.nextInt(11), random.nextInt(4));
            row(switch (random.nextInt(7)) {
                case 0 -> s.count();
                case 1 -> s.findFirst();
                case 2 -> s.anyMatch(n -> seen("a", n) > 4);
                case 3 -> s.iterator().hasNext();
                case 4 -> s.reduce((a, b) -> seen("r", a + b));
                default -> s.map(n -> seen("t", n)).toList();
            });
        }

        List<Sale> sales = new ArrayList<>();
        for (int i = 0; i < 40; i++) sales.add(new Sale("shop-" + random.nextInt(15), random.nextInt(9), random.nextInt(999) / 10.0));
        row(sales.stream().collect(groupingBy(Sale::shop, counting())), sales.stream().map(Sale::shop).collect(toSet()));
        row(sales.stream().collect(groupingBy(Sale::count, TreeMap::new, mapping(Sale::shop, joining("|", "<", ">")))));
        row(sales.stream().collect(toMap(Sale::shop, Sale::count, Integer::sum)));
        row(sales.stream().collect(partitioningBy(sale -> sale.count() > 4, averagingDouble(Sale::price))));
        row(sales.stream().limit(3).collect(groupingBy(Sale::shop)), sales.stream().collect(summingInt(Sale::count)));
        row(sales.stream().mapToDouble(Sale::price).sum(), sales.stream().mapToDouble(Sale::price).average(),
            sales.stream().mapToLong(Sale::count).max(), sales.stream().collect(averagingInt(Sale::count)),
            sales.stream().max(Comparator.comparing(Sale::count)), sales.stream().min(Comparator.comparing(Sale::shop)));
        row(sales.stream().sorted(Comparator.comparing(Sale::count).reversed().thenComparing(Sale::shop)).map(Sale::shop)
            .distinct().limit(5).toArray(String[]::new), sales.stream().reduce(0, (sum, sale) -> sum + sale.count(), Integer::sum));
        for (int i = 0; i < 5; i++) row(Stream.generate(random::nextDouble).limit(50).mapToDouble(d -> 1 / (d - 0.5)).sum());
        row(IntStream.rangeClosed(1, 5).map(n -> n * n).toArray(), IntStream.of(3, 1, 2).sorted().skip(1).sum(),
            LongStream.range(0, 4).mapToObj(n -> "#" + n).collect(joining()), IntStream.range(3, 1).average(),
            IntStream.iterate(1, n -> n < 99, n -> n * 3).noneMatch(n -> n == 27), Arrays.stream(new long[] {4, 2}).min(),
            DoubleStream.of(1, Double.POSITIVE_INFINITY, 1).sum(), Stream.concat(Stream.of(1), Stream.of(2, 3)).toList(),
            LongStream.rangeClosed(Long.MAX_VALUE - 1, Long.MAX_VALUE).toArray(), Stream.of(1, null).toList());

        List<String> late = new ArrayList<>();
        Stream<String> stream = late.stream();
        late.add("added before the terminal operation");
        Iterable<String> iterable = () -> late.iterator();
        show(stream::toList, stream::toList, () -> StreamSupport.stream(iterable.spliterator(), false).count(),
            () -> Stream.of("a", "a").collect(toMap(k -> k, String::length)), () -> Stream.of(1).limit(-1),
            () -> Stream.of(1).collect(groupingBy(n -> null)), () -> Stream.of(null, 1).findFirst(),
            () -> Stream.of(1).toList().add(2), () -> Stream.<Integer>empty().collect(partitioningBy(n -> n > 0)));
        Iterator<Integer> endless = Stream.concat(Stream.of(1), Stream.iterate(5, n -> seen("i", n + 1))).iterator();
        row(endless.next(), endless.next(), endless.next());
        for (int round = 0; round < 40; round++) {
            Stream<Integer> both = Stream.concat(extend(Stream.of(3, 1), random.nextInt(11), random.nextInt(4)),
                extend(Stream.of(4, 2), random.nextInt(11), random.nextInt(4)));
            row(round % 4 == 0 ? both.count() : round % 4 == 1 ? both.iterator().hasNext()
                : (round % 4 == 2 ? both : both.limit(3)).map(n -> seen("t", n)).toList());
        }
    }

    static Stream<Integer> extend(Stream<Integer> s, int kind, int k) {
        return switch (kind) {
            case 0 -> s.filter(n -> seen("f", n) % 3 != k);
            case 1 -> s.map(n -> seen("m", n) * 5 % 7);
            case 2 -> s.flatMap(n -> Stream.of(n, k).peek(inner -> seen("x", inner)));
            case 3 -> s.sorted();
            case 4 -> s.limit(k);
            case 5 -> s.skip(k);
            case 6 -> s.distinct();
            case 7 -> s.takeWhile(n -> seen("w", n) != k + 3);
            default -> s.peek(n -> seen("p", n));
        };
    }
}
