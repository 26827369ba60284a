// Lists, deques, priority queues, sorted maps and sorting, mostly under seeded random operations.
import java.util.*;

public class Sequences extends Checks {
    static final Random random = new Random(11);

    public static void main(String[] args) {
        for (List<Integer> list : List.<List<Integer>>of(new ArrayList<>(), new LinkedList<>())) {
            row(history(400, () -> change(list, random.nextInt(50)) + " " + list), list.hashCode(), list.size());
        }
        for (Deque<Integer> d : List.<Deque<Integer>>of(new ArrayDeque<>(), new LinkedList<>())) {
            row(history(300, () -> switch (random.nextInt(7)) {
                case 0 -> d.pollFirst() + " " + d.peekLast();
                case 1 -> d.pollLast() + " " + d.peek();
                case 2 -> d.remove(random.nextInt(9)) + " " + d.contains(3);
                case 3, 4 -> d.offerFirst(random.nextInt(9)) + " " + d.descendingIterator().next();
                default -> d.add(random.nextInt(9)) + " " + d;
            }), d.pop(), d.removeLast(), d.element());
        }
        PriorityQueue<Integer> heap = new PriorityQueue<>(Comparator.comparing(n -> n / 3));
        row(history(600, () -> switch (random.nextInt(12)) {
            case 0, 1 -> heap.poll();
            case 2 -> heap.remove(random.nextInt(99));
            case 3 -> heap.removeIf(n -> n % 23 == 0);
            case 4 -> removeSome(heap.iterator());
            default -> heap.offer(random.nextInt(99)) + " " + heap;
        }), new PriorityQueue<>(heap).peek(), new PriorityQueue<>(List.of(9, 4, 7, 1, 8, 2)));

        TreeMap<Integer, Integer> tree = new TreeMap<>();
        row(history(1500, () -> navigate(view(view(tree)), random.nextInt(60))), tree);
        // Insertion from both ends inwards is the worst order for a tree that is badly balanced.
        TreeSet<Integer> large = new TreeSet<>();
        for (int i = 0; i < 1_500; i++) large.add(i % 2 == 0 ? i : 50_000 - i);
        row(large.size(), large.floor(20_000), large.tailSet(49_000).size(), large.pollLast());
        TreeSet<String> names = new TreeSet<>(Comparator.<String>comparingInt(String::length).thenComparing(s -> s));
        Collections.addAll(names, "ccc", "a", "bb", "b", "dddd", "a");
        row(names.toString(), names.first(), names.ceiling("zz"), names.headSet("bb"), names.descendingSet().tailSet("bb"));
        row(names.pollLast(), names.subSet("b", false, "ccc", true), new TreeSet<>(names).last(), names.lower("a"));

        for (int length : new int[] {2, 5, 31, 32, 400}) {
            List<Integer> list = new ArrayList<>(), calls = new ArrayList<>();
            for (int i = 0; i < length; i++) list.add(random.nextInt(500));
            list.sort((a, b) -> { calls.add(a - b); return a / 10 - b / 10; });
            row(list.hashCode(), length < 32 ? calls.hashCode() : 0, Collections.max(list), Collections.min(list));
            Collections.shuffle(list, random);
            Collections.reverse(list);
            row(list.hashCode());
            Collections.sort(list, Collections.reverseOrder());
            row(list.hashCode());
        }
        double[] reals = {1, Double.NaN, 0.0, -0.0, -3};
        int[] ints = {5, 3, 9, 1, 7};
        String[] words = {"b", null, "a", "C"};
        Arrays.sort(reals);
        Arrays.sort(ints, 1, 4);
        Arrays.sort(words, Comparator.nullsFirst(Comparator.<String>naturalOrder()).reversed());
        row(reals, ints, words, Arrays.copyOf(ints, 7), Arrays.copyOfRange(words, 2, 5), Arrays.hashCode(reals));
        row(Arrays.equals(reals, reals.clone()), Arrays.equals(ints, 0, 1, new int[] {0, 5}, 1, 2), Objects.hash(1, "a"));
        row(Arrays.hashCode(new byte[] {-1, 2}), Arrays.toString(new char[] {'a'}), Objects.deepEquals(ints, ints.clone()));
        row(Arrays.equals(new byte[] {1}, new byte[] {1}), Arrays.equals(new byte[] {1}, new byte[] {2}));
        Arrays.fill(ints, 2, 4, -1);
        row(ints, Arrays.deepHashCode(new int[][] {ints}), new StringJoiner("-", "<", ">").add("a").add(null));
        show(() -> Arrays.copyOfRange(ints, 3, 2), () -> Arrays.copyOf(ints, -1), () -> Arrays.copyOf(words, -1),
            () -> { Arrays.fill(ints, 1, 9, 0); return 0; }, () -> Arrays.stream(ints, 1, 9), () -> Arrays.stream(ints, 2, 1));
        Queue<Integer> latest = new LinkedList<>() {
            public boolean add(Integer e) { if (size() == 2) remove(); return super.add(e); }
        };
        for (int i = 0; i < 4; i++) latest.offer(i);
        print(latest);
    }

    static int history(int steps, Case step) {
        int history = 0;
        for (int i = 0; i < steps; i++) {
            Object result;
            try { result = step.run(); } catch (Exception e) { result = e.getClass().getName(); }
            history = 31 * history + String.valueOf(result).hashCode();
        }
        return history;
    }
    static String removeSome(Iterator<Integer> i) {
        String seen = "";
        while (i.hasNext()) { seen += i.next(); if (random.nextInt(9) == 0) i.remove(); }
        return seen;
    }
    static Object change(List<Integer> list, int value) {
        int index = random.nextInt(list.size() + 1), end = Math.min(list.size(), index + 3);
        switch (random.nextInt(13)) {
            case 0: list.add(0, value); return list.indexOf(value + 1);
            case 1: list.add(index, value); return list.lastIndexOf(value);
            case 2: return list.remove(index);
            case 3: return list.remove(0) + " " + list.remove((Integer) value);
            case 4: return list.addAll(index, List.of(value, 1, 2));
            case 5: list.subList(index, end).clear(); return list.isEmpty();
            case 6: return list.subList(index, end).add(value) + " " + list.set(index, -value);
            case 7: return list.removeIf(n -> n == value) + " " + list.removeAll(Set.of(1));
            case 8: return removeSome(list.subList(index, list.size()).iterator());
            case 9:
                ListIterator<Integer> i = list.listIterator(index);
                i.add(value);
                i.set(i.previous() + i.nextIndex());
                return i.next();
            default: return list.add(value);
        }
    }
    static NavigableMap<Integer, Integer> view(NavigableMap<Integer, Integer> map) {
        int key = random.nextInt(60);
        return switch (random.nextInt(8)) {
            case 0 -> map.headMap(key, random.nextBoolean());
            case 1 -> map.tailMap(key, random.nextBoolean());
            case 2 -> map.subMap(key, random.nextBoolean(), random.nextInt(60), random.nextBoolean());
            case 3, 4 -> map.descendingMap();
            default -> map;
        };
    }
    static Object navigate(NavigableMap<Integer, Integer> map, int key) {
        return switch (random.nextInt(14)) {
            case 0 -> map.remove(key) + " " + map.get(key + 1);
            case 1 -> map.pollFirstEntry() + " " + map.pollLastEntry();
            case 2, 3 -> map.floorKey(key) + " " + map.ceilingEntry(key) + map.lowerKey(key) + map.higherKey(key);
            case 4 -> map.firstKey() + " " + map.lastKey() + map.descendingKeySet();
            case 5 -> removeSome(map.keySet().iterator());
            case 6 -> map.merge(key, 1, Integer::sum);
            default -> map.put(key, key) + " " + map + map.size();
        };
    }
}
