package java.util;

import java.util.function.*;

class ListView<E> extends CollectionView<E> implements List<E> {
    private final List<E> list;

    ListView(List<? extends E> list, Guard guard) { super(list, guard); this.list = (List<E>) list; }
    public boolean equals(Object o) { return o == this || guard.read(() -> c.equals(o)); }
    public int hashCode() { return guard.read(() -> c.hashCode()); }
    public E get(int index) { return guard.read(() -> list.get(index)); }
    public int indexOf(Object o) { return guard.read(() -> list.indexOf(guard.key(o))); }
    public int lastIndexOf(Object o) { return guard.read(() -> list.lastIndexOf(guard.key(o))); }
    public List<E> subList(int from, int to) { return new ListView<E>(list.subList(from, to), guard); }
    public E set(int index, E e) { return guard.write(() -> list.set(index, e)); }
    public void add(int index, E e) { guard.change(() -> list.add(index, e)); }
    public boolean addAll(int i, Collection<? extends E> other) { return guard.write(() -> list.addAll(i, other)); }
    public E remove(int index) { return guard.write(() -> list.remove(index)); }
    public void replaceAll(UnaryOperator<E> operator) { guard.change(() -> list.replaceAll(operator)); }
    public void sort(Comparator<? super E> order) { guard.change(() -> list.sort(order)); }
    public ListIterator<E> listIterator() { return listIterator(0); }
    public ListIterator<E> listIterator(int index) {
        if (guard.lock != null) return list.listIterator(index);
        return new AbstractList<E>() {
            public int size() { return list.size(); }
            public E get(int at) { return list.get(at); }
        }.listIterator(index);
    }
}
