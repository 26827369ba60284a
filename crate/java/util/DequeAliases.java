package java.util;

/** What a deque can derive from its four basic operations. */
interface DequeAliases<E> extends Deque<E> {
    default boolean offer(E e) { return offerLast(e); }
    default boolean offerFirst(E e) { addFirst(e); return true; }
    default boolean offerLast(E e) { addLast(e); return true; }
    default void push(E e) { addFirst(e); }
    default E pop() { return removeFirst(); }
    default E remove() { return removeFirst(); }
    default E element() { return getFirst(); }
    default E poll() { return pollFirst(); }
    default E pollFirst() { return isEmpty() ? null : removeFirst(); }
    default E pollLast() { return isEmpty() ? null : removeLast(); }
    default E peek() { return peekFirst(); }
    default E peekFirst() { return isEmpty() ? null : getFirst(); }
    default E peekLast() { return isEmpty() ? null : getLast(); }
}
