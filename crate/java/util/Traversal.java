package java.util;

import java.util.function.*;

/** Binds to its source at the first element, so a stream sees the changes made before its terminal operation. */
class Traversal<T> implements Spliterator<T> {
    final Iterable<T> source;
    /** Null if the size is unknown. */
    final LongSupplier size;
    Iterator<T> iterator;
    long taken;

    Traversal(Iterable<T> source, LongSupplier size) { this.source = source; this.size = size; }
    public long estimateSize() { return size == null ? Long.MAX_VALUE : size.getAsLong() - taken; }
    public boolean tryAdvance(Consumer<? super T> action) {
        if (iterator == null) iterator = source.iterator();
        if (!iterator.hasNext()) return false;
        taken++;
        action.accept(iterator.next());
        return true;
    }
    public void forEachRemaining(Consumer<? super T> action) {
        if (iterator != null) { while (tryAdvance(action)) {} return; }
        iterator = Collections.emptyIterator();
        taken = estimateSize();
        if (source instanceof ArrayList<T> list) list.visitAll(action); else source.forEach(action);
    }
}
