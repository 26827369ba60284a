// Sequential streams. No program implements them, so they are classes. A stream is used once, so each stage holds its
// own state, and pushes elements to the next.
package java.util.stream;

import java.util.*;
import java.util.function.*;

public final class Stream<T> implements AutoCloseable {
    /** Only the first stage has it. */
    Spliterator<T> source;
    /** Null if unknown. As in Java, count() runs no stage if it is known. */
    LongSupplier size;
    /** As in Java, sorted() does not buffer what is known to be in natural order. */
    boolean isSorted;
    private Stream<Object> first = (Stream<Object>) this;
    private Stream<?> next;
    private Consumer<? super T> output;
    /** Of a stage that needs all input before it gives output. */
    private Runnable flush;
    private boolean mayStop, hasStopped;

    Stream() {}
    public static <T> Stream<T> empty() { return ofNullable(null); }
    public static <T> Stream<T> of(T value) { return Collections.singletonList(value).stream(); }
    public static <T> Stream<T> of(T... values) { return Arrays.stream(values); }
    public static <T> Stream<T> ofNullable(T value) {
        return Collections.nCopies(value == null ? 0 : 1, value).stream();
    }
    public static <T> Stream<T> generate(Supplier<? extends T> f) {
        return iterate((T) null, e -> e).map(e -> f.get());
    }
    public static <T> Stream<T> iterate(T seed, UnaryOperator<T> step) { return iterate(seed, e -> true, step); }
    public static <T> Stream<T> iterate(T seed, Predicate<? super T> continues, UnaryOperator<T> step) {
        return StreamSupport.stream(new Spliterator<T>() {
            T current;
            boolean hasStarted, hasEnded;

            public long estimateSize() { return Long.MAX_VALUE; }
            public boolean tryAdvance(Consumer<? super T> action) {
                hasEnded = hasEnded || !continues.test(current = hasStarted ? step.apply(current) : seed);
                hasStarted = true;
                if (!hasEnded) action.accept(current);
                return !hasEnded;
            }
        }, false);
    }
    public static <T> Stream<T> concat(Stream<? extends T> a, Stream<? extends T> b) {
        Iterable<T> both = new Iterable<T>() {
            public void forEach(Consumer<? super T> action) { a.forEach(action); b.forEach(action); }
            public Iterator<T> iterator() {
                Iterator<? extends T> head = a.iterator(), tail = b.iterator();
                return new Iterator<T>() {
                    public boolean hasNext() { return head.hasNext() || tail.hasNext(); }
                    public T next() { return head.hasNext() ? head.next() : tail.next(); }
                };
            }
        };
        LongSupplier size = a.size == null || b.size == null ? null : () -> a.size.getAsLong() + b.size.getAsLong();
        return StreamSupport.stream(new Traversal<T>(both, size), false);
    }

    public Stream<T> filter(Predicate<? super T> p) { return select((e, to) -> { if (p.test(e)) to.emit(e); }); }
    public Stream<T> distinct() { HashSet<T> seen = new HashSet<>(); return filter(e -> seen.add(e)); }
    public Stream<T> peek(Consumer<? super T> f) { return filter(e -> { f.accept(e); return true; }).sized(size); }
    public <R> Stream<R> map(Function<? super T, ? extends R> f) {
        return this.<R>then((e, to) -> to.emit(f.apply(e))).sized(size);
    }
    public IntStream mapToInt(ToIntFunction<? super T> f) { return new IntStream(map(f::applyAsInt)); }
    public LongStream mapToLong(ToLongFunction<? super T> f) { return new LongStream(map(f::applyAsLong)); }
    public DoubleStream mapToDouble(ToDoubleFunction<? super T> f) { return new DoubleStream(map(f::applyAsDouble)); }
    public <R> Stream<R> flatMap(Function<? super T, ? extends Stream<? extends R>> f) {
        return this.<R>then((e, to) -> {
            Stream<R> inner = (Stream<R>) f.apply(e);
            if (inner == null) return;
            if (!first.mayStop) inner.forEach(to::emit);
            else for (Iterator<R> i = inner.iterator(); !to.isSatisfied() && i.hasNext(); ) to.emit(i.next());
        });
    }
    public Stream<T> sorted() { Stream<T> s = isSorted ? skip(0) : sortBy(null); s.isSorted = true; return s; }
    public Stream<T> sorted(Comparator<? super T> c) { return sortBy(Objects.requireNonNull(c)); }
    public Stream<T> limit(long count) {
        long[] left = {checked(count)};
        first.mayStop = true;
        Stream<T> stage = select((e, to) -> { if (left[0]-- > 0) to.emit(e); to.hasStopped = left[0] <= 0; });
        stage.hasStopped = count == 0;
        return stage.sized(size == null ? null : () -> Math.min(size.getAsLong(), count));
    }
    public Stream<T> skip(long count) {
        long[] left = {checked(count)};
        return filter(e -> left[0]-- <= 0).sized(size == null ? null : () -> Math.max(0, size.getAsLong() - count));
    }
    public Stream<T> takeWhile(Predicate<? super T> p) {
        first.mayStop = true;
        return select((e, to) -> { if (!to.hasStopped && p.test(e)) to.emit(e); else to.hasStopped = true; });
    }

    public void forEach(Consumer<? super T> action) {
        link(action);
        if (!first.mayStop) first.source.forEachRemaining(first.output);
        while (advance()) {}
    }
    public void forEachOrdered(Consumer<? super T> action) { forEach(action); }
    public Iterator<T> iterator() {
        LinkedList<T> buffer = new LinkedList<>();
        link(buffer::add);
        return new Iterator<T>() {
            public boolean hasNext() { while (buffer.isEmpty() && advance()) {} return !buffer.isEmpty(); }
            public T next() { hasNext(); return buffer.removeFirst(); }
        };
    }
    public List<T> toList() { return new ListView<T>(Arrays.asList((T[]) toArray()), Guard.UNMODIFIABLE); }
    public Object[] toArray() { return gather().toArray(); }
    public <A> A[] toArray(IntFunction<A[]> array) {
        List<T> all = gather();
        return all.toArray(array.apply(all.size()));
    }
    public <R, A> R collect(Collector<? super T, A, R> c) {
        return c.finisher.apply(collect(c.supplier, c.adder, null));
    }
    public <R> R collect(Supplier<R> supplier, BiConsumer<R, ? super T> adder, BiConsumer<R, R> combiner) {
        R result = supplier.get();
        forEach(e -> adder.accept(result, e));
        return result;
    }
    public Optional<T> reduce(BinaryOperator<T> f) { return collect(Collectors.reducing(f)); }
    public T reduce(T identity, BinaryOperator<T> f) { return reduce(identity, f, f); }
    public <U> U reduce(U identity, BiFunction<U, ? super T, U> f, BinaryOperator<U> combiner) {
        return collect(Collector.<T, U, U>folding(identity, f, result -> result));
    }
    public Optional<T> min(Comparator<? super T> c) { return reduce(BinaryOperator.<T>minBy(c)); }
    public Optional<T> max(Comparator<? super T> c) { return reduce(BinaryOperator.<T>maxBy(c)); }
    public long count() {
        if (size == null) return collect(Collectors.<T>counting());
        link(e -> {});
        return size.getAsLong();
    }
    public boolean anyMatch(Predicate<? super T> p) { return !filter(p).limit(1).gather().isEmpty(); }
    public boolean allMatch(Predicate<? super T> p) { return !anyMatch(e -> !p.test(e)); }
    public boolean noneMatch(Predicate<? super T> p) { return !anyMatch(p); }
    public Optional<T> findFirst() { return limit(1).reduce((a, b) -> a); }
    public Optional<T> findAny() { return findFirst(); }
    public void close() { if (output == null) link(e -> {}); }

    private static long checked(long count) {
        if (count < 0) throw new IllegalArgumentException("" + count);
        return count;
    }
    List<T> gather() { return collect(Collectors.<T>toList()); }
    Stream<T> sized(LongSupplier size) { this.size = size; return this; }
    private void emit(T e) { output.accept(e); }
    private void link(Consumer<? super T> consumer) {
        if (output != null) throw new IllegalStateException("stream has already been operated upon or closed");
        output = consumer;
    }
    private <R> Stream<R> then(BiConsumer<T, Stream<R>> step) {
        Stream<R> stage = new Stream<>();
        link(e -> step.accept(e, stage));
        stage.first = first;
        next = stage;
        return stage;
    }
    private Stream<T> select(BiConsumer<T, Stream<T>> step) {
        Stream<T> s = then(step);
        s.isSorted = isSorted;
        return s;
    }
    private Stream<T> sortBy(Comparator<? super T> c) {
        ArrayList<T> all = new ArrayList<>();
        Stream<T> stage = this.<T>then((e, to) -> all.add(e));
        stage.flush = () -> { all.sort(c); for (T e : all) if (!stage.isSatisfied()) stage.emit(e); };
        return stage.sized(size);
    }
    /** Whether the later stages want nothing more from this one. */
    private boolean isSatisfied() {
        return next != null && next.flush == null && (next.hasStopped || next.isSatisfied());
    }
    /** Pushes one element of the source through the stages, or else ends them. */
    private boolean advance() {
        if (first.hasStopped) return false;
        if (!first.isSatisfied() && first.source.tryAdvance(first.output)) return true;
        first.hasStopped = true;
        for (Stream<?> stage = first; stage != null; stage = stage.next) if (stage.flush != null) stage.flush.run();
        return false;
    }
}
