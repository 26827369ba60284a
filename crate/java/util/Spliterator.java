package java.util;

import java.util.function.*;

public interface Spliterator<T> {
    int ORDERED = 16;
    boolean tryAdvance(Consumer<? super T> action);
    long estimateSize();
    default void forEachRemaining(Consumer<? super T> action) { while (tryAdvance(action)) {} }
}
