import java.util.*;
import java.util.concurrent.*;

public class SkipLists {
    public static void main(String[] args) throws Exception {
        var set = new ConcurrentSkipListSet<>(List.of(5L, 1L, 3L, 9L));
        for (long one : set) if (one == 1) System.out.println(set.add(7L) + " " + set.remove(5L) + " " + set.add(3L));
        set.forEach(one -> System.out.println(one + " " + set.remove(9L)));
        for (long one : set.headSet(7L)) set.add(one + 10);
        set.removeIf(one -> one == 3);
        System.out.println(set + " " + set.ceiling(2L) + " " + set.pollFirst() + " " + set.pollLast() + " " + set.descendingSet());

        var shared = new ConcurrentSkipListSet<Integer>((a, b) -> { Thread.yield(); return b - a; });
        var other = new Thread(() -> { for (int i = 0; i < 20; i += 2) shared.add(i); });
        other.start();
        for (int i = 0; i < 20; i += 3) shared.add(i);
        other.join();
        System.out.println(shared);
    }
}
