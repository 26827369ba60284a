package java.util;

public abstract class AbstractSet<E> extends AbstractCollection<E> implements Set<E> {
    protected AbstractSet() {}
    public boolean equals(Object o) {
        try {
            return o == this || o instanceof Set<?> other && other.size() == size() && containsAll(other);
        } catch (ClassCastException | NullPointerException foreignElement) {
            return false;
        }
    }
    public int hashCode() { int hash = 0; for (E e : this) hash += Objects.hashCode(e); return hash; }
    public boolean removeAll(Collection<?> c) {
        int before = size();
        if (before <= c.size()) return super.removeAll(c);
        for (Object o : c) remove(o);
        return size() != before;
    }
}
