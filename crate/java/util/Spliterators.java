package java.util;

public final class Spliterators {
    private Spliterators() {}
    public static <T> Spliterator<T> spliteratorUnknownSize(Iterator<? extends T> iterator, int characteristics) {
        if ((characteristics & 4) != 0) steplog.Vm.unsupported("a Spliterator that is SORTED");
        return new Traversal<T>(() -> (Iterator<T>) iterator, null);
    }
}
