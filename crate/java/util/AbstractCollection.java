package java.util;

import java.util.function.*;

public abstract class AbstractCollection<E> implements Collection<E> {
    protected AbstractCollection() {}
    public boolean isEmpty() { return size() == 0; }
    public boolean contains(Object o) { for (E e : this) if (Objects.equals(o, e)) return true; return false; }
    public boolean containsAll(Collection<?> c) { for (Object o : c) if (!contains(o)) return false; return true; }
    public Object[] toArray() { return toArray(new Object[size()]); }
    public <T> T[] toArray(T[] array) {
        int count = 0;
        if (array.length < size()) array = steplog.Vm.newArrayLike(array, size());
        for (E e : this) array[count++] = (T) e;
        if (count < array.length) array[count] = null;
        return array;
    }
    public boolean add(E e) { throw new UnsupportedOperationException(); }
    public boolean addAll(Collection<? extends E> c) {
        boolean changed = false;
        for (E e : c) changed |= add(e);
        return changed;
    }
    public boolean remove(Object o) {
        for (Iterator<E> i = iterator(); i.hasNext(); ) if (Objects.equals(o, i.next())) { i.remove(); return true; }
        return false;
    }
    public boolean removeAll(Collection<?> c) { return removeIf(c::contains); }
    public boolean retainAll(Collection<?> c) { Objects.requireNonNull(c); return removeIf(e -> !c.contains(e)); }
    public void clear() { removeEach(this, e -> true); }
    public String toString() {
        StringJoiner text = new StringJoiner(", ", "[", "]");
        for (E e : this) text.add(e == this ? "(this Collection)" : String.valueOf(e));
        return text.toString();
    }

    static <E> boolean removeEach(Collection<E> c, Predicate<? super E> filter) {
        boolean changed = false;
        for (Iterator<E> i = c.iterator(); i.hasNext(); ) if (filter.test(i.next())) { i.remove(); changed = true; }
        return changed;
    }
    static <E> E present(E e) { if (e == null) throw new NoSuchElementException(); return e; }
}
