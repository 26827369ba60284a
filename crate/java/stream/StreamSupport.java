package java.util.stream;

import java.util.*;

public final class StreamSupport {
    private StreamSupport() {}
    public static <T> Stream<T> stream(Spliterator<T> source, boolean parallel) {
        if (parallel) steplog.Vm.unsupported("a parallel stream");
        Stream<T> stream = new Stream<>();
        stream.source = source;
        if (source instanceof Traversal<T> t) {
            stream.size = t.size;
            stream.isSorted = t.source instanceof SortedSet<?> set && set.comparator() == null;
        }
        return stream;
    }
}
