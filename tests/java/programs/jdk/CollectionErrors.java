// What collections throw, what their views allow, and Optional.
import java.util.*;
import java.util.concurrent.*;

public class CollectionErrors extends Checks {
    public static void main(String[] args) {
        List<Integer> base = List.of(1, 2, 3);
        for (List<Integer> list : List.of(new ArrayList<>(base), new LinkedList<>(base), Arrays.asList(1, 2, 3), base,
                List.of(1), Collections.singletonList(1), Collections.<Integer>emptyList(), Collections.nCopies(3, 1),
                Collections.unmodifiableList(new ArrayList<>(base)), new CopyOnWriteArrayList<>(base),
                Collections.synchronizedList(new ArrayList<>(base)), new ArrayList<>(List.of(1, 2, 3, 4)).subList(0, 3))) {
            row(list, list.equals(base), list.hashCode(), list.toArray(new Integer[0]));
            show(() -> list.get(3), () -> list.contains(null), () -> list.add(4), () -> { list.sort(null); return list; });
        }
        for (int victim = 1; victim <= 3; victim++) {
            Integer removed = victim;
            for (Collection<Integer> c : List.<Collection<Integer>>of(new ArrayList<>(base), new LinkedList<>(base),
                    new HashSet<>(base), new LinkedHashSet<>(base), new TreeSet<>(base), new PriorityQueue<>(base),
                    new CopyOnWriteArrayList<>(base), new ConcurrentLinkedQueue<>(base), new LinkedBlockingQueue<>(base))) {
                show(() -> { for (int n : c) { System.out.print(n); if (n == removed) c.remove(removed); } return c; });
            }
        }
        List<Integer> list = new ArrayList<>(base), part = list.subList(0, 1);
        Map<String, Integer> map = new HashMap<>(Map.of("a", 1, "b", 2)), tree = new TreeMap<>(map);
        show(() -> { list.forEach(n -> { System.out.print(n); list.add(n); }); return list; },
            () -> { list.stream().forEach(n -> { System.out.print(n); list.add(n); }); return list; },
            () -> { map.forEach((k, v) -> { System.out.print(k); map.remove("a"); }); return map; },
            () -> map.computeIfAbsent("x", k -> map.put("y", 1)), () -> tree.computeIfAbsent("x", k -> tree.put("y", 1)),
            () -> part.size(), () -> list.subList(2, 1), () -> list.subList(0, 99), () -> list.listIterator(99),
            () -> { list.add(99, 1); return list; }, () -> { list.iterator().remove(); return list; },
            () -> new ArrayList<>(-1), () -> new HashMap<>(-1), () -> new ArrayList<>().iterator().next(),
            () -> new ArrayDeque<>().pop(), () -> new ArrayDeque<>().add(null), () -> new LinkedList<>().getLast(),
            () -> new TreeSet<>().first(), () -> tree.get(null),
            () -> new TreeMap<>(tree).headMap("b").put("c", 1), () -> new TreeMap<>(tree).subMap("b", "a"),
            () -> Set.of(1, 1), () -> Map.of(1, 2, 1, 3), () -> List.of(1, null), () -> Set.of(1, 2, 3).contains(null),
            () -> Map.of().put(1, 1), () -> Collections.emptyMap().remove(1), () -> Collections.singletonMap(1, 2).put(1, 3),
            () -> Collections.unmodifiableMap(map).entrySet().iterator().next().setValue(1), () -> Set.copyOf(list).size(),
            () -> Collections.unmodifiableMap(map).keySet().remove("b"), () -> map.keySet().add("z"),
            () -> new ConcurrentHashMap<>().put(1, null), () -> new Properties().put("a", null), () -> Map.entry(1, 2),
            () -> Collections.max(new ArrayList<Integer>()), () -> Objects.requireNonNull(null, "name"),
            () -> Map.copyOf(map).equals(map), () -> Set.of(1, 2).equals(new TreeSet<>(List.of(2, 1))));
        map.put(null, null);
        map.entrySet().removeIf(e -> "y".equals(e.getKey()));
        map.replaceAll((k, v) -> v == null ? null : v * 2);
        row(map.toString(), map.getOrDefault(null, 5), map.containsValue(null), map.keySet().remove(null), map.values());

        Map<String, Integer> own = new AbstractMap<>() {
            public Set<Map.Entry<String, Integer>> entrySet() { return Set.of(new AbstractMap.SimpleEntry<>("b", 4)); }
        };
        row(own, own.get("b"), own.equals(map), own.keySet(), own.hashCode());
        for (Optional<String> o : List.of(Optional.of("a"), Optional.<String>empty())) {
            row(o, o.map(String::length), o.filter(String::isEmpty), o.flatMap(Optional::of), o.orElse("-"), o.hashCode());
            o.ifPresentOrElse(System.out::println, () -> row(o.or(() -> Optional.of("b")), o.stream().count()));
            show(o::get, () -> o.orElseThrow(() -> new IllegalStateException("none")));
        }
        row(OptionalInt.of(1), OptionalLong.empty(), OptionalDouble.of(2).orElse(0), OptionalInt.of(1).equals(Optional.of(1)));

        row(Collections.emptyMap() == Collections.emptyMap(), Collections.emptySet() == Collections.emptySet());
        for (Collection<Integer> c : List.<Collection<Integer>>of(Collections.singletonList(1), Collections.singleton(1),
                Collections.nCopies(1, 1), Collections.emptyList(), Collections.emptySet())) {
            show(() -> c.removeIf(n -> false), () -> c.removeAll(List.of(2)), () -> c.retainAll(List.of(1)));
        }
        for (Map<Integer, Integer> m : List.of(Collections.singletonMap(1, 2), Collections.<Integer, Integer>emptyMap())) {
            show(() -> m.putIfAbsent(1, 3), () -> m.remove(5), () -> m.remove(5, 5), () -> m.replace(5, 5),
                () -> m.replace(5, 5, 6), () -> m.computeIfAbsent(1, k -> null), () -> m.computeIfPresent(5, (k, v) -> v),
                () -> m.compute(5, (k, v) -> v), () -> m.merge(1, 1, (a, b) -> a));
        }
        Comparable raw = TimeUnit.DAYS;
        show(() -> new TreeSet<>().contains(new Object()), () -> new TreeSet<>().ceiling(new Object()),
            () -> raw.compareTo(java.time.temporal.ChronoUnit.DAYS), () -> raw.compareTo(TimeUnit.HOURS));
        try { raw.compareTo(null); } catch (NullPointerException e) { print("no enum"); }
    }
}
