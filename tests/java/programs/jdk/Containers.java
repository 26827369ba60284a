// Stacks, collections of enums, concurrent sorted maps, searches and summaries.
import static java.util.concurrent.TimeUnit.*;
import static java.util.stream.Collectors.*;

import java.util.*;
import java.util.concurrent.*;
import java.util.stream.*;

public class Containers extends Checks {
    public static void main(String[] args) throws Exception {
        Stack<String> stack = new Stack<>();
        show(stack::pop, () -> stack.push("a") + stack.push("b"), () -> stack.search("a"), () -> stack.get(2),
            () -> new Vector<>(stack), stack::pop, stack::peek, stack::empty);

        Map<TimeUnit, Integer> counts = new EnumMap<>(TimeUnit.class);
        for (TimeUnit unit : List.of(DAYS, SECONDS, DAYS)) counts.merge(unit, 1, Integer::sum);
        show(() -> counts.put(HOURS, null), () -> new EnumMap<>(counts), () -> counts.get(null),
            () -> counts.remove("x"));
        Set<TimeUnit> units = EnumSet.of(DAYS, HOURS, SECONDS, DAYS, MINUTES, DAYS);
        for (TimeUnit unit : units) if (unit == HOURS) units.remove(unit);
        row(units, units.contains(null), units.add(DAYS), EnumSet.of(DAYS, SECONDS, MINUTES).equals(units));

        ConcurrentSkipListMap<Long, String> pending = new ConcurrentSkipListMap<>(Map.of(5L, "e", 1L, "a", 3L, "c"));
        for (long offset : pending.keySet()) if (offset < 4) pending.put(offset + 10, pending.remove(offset));
        pending.replaceAll((offset, text) -> text + offset);
        show(() -> pending, () -> pending.put(1L, null), () -> pending.get(null), () -> pending.floorEntry(12L),
            () -> pending.descendingMap().tailMap(11L), () -> pending.subMap(5L, 13L).keySet(), pending::pollLastEntry,
            () -> pending.merge(5L, "!", String::concat), () -> pending.computeIfAbsent(2L, key -> "b"),
            () -> pending.putIfAbsent(2L, "x"), () -> pending.values().remove("b"));
        pending.headMap(5L, true).clear();
        print(pending);

        Set<Integer> copied = new CopyOnWriteArraySet<>(List.of(3, 1, 3));
        for (int n : copied) copied.add(n + 2);
        row(copied.removeIf(n -> n == 1), copied);

        List<Integer> numbers = List.of(1, 5, 5, 9);
        row(Arrays.binarySearch(new long[] {1, 5}, 3), Arrays.binarySearch(new String[] {"a", "b"}, "b"),
            Collections.binarySearch(numbers, 5), Collections.frequency(numbers, 5));
        row(numbers.stream().collect(reducing(0, Integer::sum)), numbers.stream().collect(maxBy(Integer::compare)),
            numbers.stream().collect(minBy(Integer::compare)), numbers.stream().collect(toUnmodifiableSet()).size(),
            LongStream.of(4, -1).summaryStatistics(), IntStream.range(0, 0).summaryStatistics());
        System.setProperty("count", "12");
        row(Integer.getInteger("count", 1), Integer.getInteger("other", 1),
            Objects.requireNonNullElseGet(null, () -> 2));
    }
}
