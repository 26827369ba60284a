package java.util.concurrent;

import java.util.*;

/** A linked list whose iterators survive changes: a removed node loses its item and keeps its successor. */
class NodeQueue<E> extends AbstractQueue<E> {
    private static class Node<E> { E item; Node<E> next; }
    private Node<E> head = new Node<>(), tail = head;
    int count, capacity = Integer.MAX_VALUE;

    public int size() { return count; }
    public boolean offer(E e) {
        Objects.requireNonNull(e);
        if (count == capacity) return false;
        tail = tail.next = new Node<E>();
        tail.item = e;
        resized(1);
        return true;
    }
    public E peek() {
        while (count > 0 && head.next.item == null) head = head.next;
        return count == 0 ? null : head.next.item;
    }
    public E poll() { E first = peek(); if (first != null) drop(head = head.next); return first; }
    public Iterator<E> iterator() {
        return new Iterator<E>() {
            Node<E> last, node = head;
            E item = advance();

            /** Also unlinks the removed nodes that it passes. */
            E advance() {
                while (node.next != null && node.next != tail && node.next.item == null) node.next = node.next.next;
                node = node.next;
                return node == null ? null : node.item;
            }
            public boolean hasNext() { return item != null; }
            public E next() { E e = present(item); last = node; item = advance(); return e; }
            public void remove() { if (last == null) throw new IllegalStateException(); drop(last); last = null; }
        };
    }
    private void drop(Node<E> node) { if (node.item != null) resized(-1); node.item = null; }
    void resized(int change) { count += change; }
}
