// The roots of the class hierarchy, and the interfaces and annotations that the language itself names.
package java.lang;

import java.io.Serializable;
import java.util.*;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import steplog.*;

public class Object {
    public final Class<?> getClass() { return Class.of(Vm.classOf(this)); }
    public int hashCode() { return Vm.identityHash(this); }
    public boolean equals(Object other) { return this == other; }
    public String toString() { return getClass().getName() + "@" + Integer.toHexString(hashCode()); }
    protected Object clone() throws CloneNotSupportedException {
        if (this instanceof Cloneable) return Vm.copy(this);
        throw new CloneNotSupportedException(getClass().getName());
    }
    public final void wait() throws InterruptedException { wait(0); }
    public final void wait(long millis) throws InterruptedException {
        long nanos = Threads.nanos(millis);
        Monitor.owned(this).await(millis == 0 ? -1 : nanos);
    }
    public final void wait(long millis, int nanos) throws InterruptedException { wait(Threads.millis(millis, nanos)); }
    public final void notify() { Monitor.owned(this).wake(false); }
    public final void notifyAll() { Monitor.owned(this).wake(true); }
}

public final class Class<T> implements Serializable {
    private static Class<?>[] instances = new Class<?>[0];
    final int type;

    private Class(int type) { this.type = type; }
    static Class<?> of(int type) {
        if (type >= instances.length) instances = Arrays.copyOf(instances, type + 64);
        if (instances[type] == null) instances[type] = new Class<Object>(type);
        return instances[type];
    }
    public String getName() { return Vm.className(type); }
    public String getSimpleName() { return Vm.simpleName(type); }
    public boolean isArray() { return getName().startsWith("["); }
    public boolean isPrimitive() { return " boolean byte char short int long float double void ".contains(" " + getName() + " "); }
    public boolean isInterface() {
        return Vm.superclass(type) < 0 && !isArray() && !isPrimitive() && type != Object.class.type;
    }
    public boolean isInstance(Object object) { return object != null && Vm.isSubtype(Vm.classOf(object), type); }
    public boolean isAssignableFrom(Class<?> other) { return Vm.isSubtype(other.type, type); }
    public T cast(Object object) {
        if (object == null || isInstance(object)) return (T) object;
        throw new ClassCastException("Cannot cast " + object.getClass().getName() + " to " + getName());
    }
    public String toString() { return (isPrimitive() ? "" : isInterface() ? "interface " : "class ") + getName(); }
}

public abstract class Enum<E extends Enum<E>> implements Comparable<E>, Serializable {
    private String name;
    private int ordinal;

    static <E extends Enum<E>> E find(E[] values, String name, String className) {
        if (name == null) throw new NullPointerException("Name is null");
        for (E value : values) if (value.name().equals(name)) return value;
        throw new IllegalArgumentException("No enum constant " + className + "." + name);
    }
    public final String name() { return name; }
    public final int ordinal() { return ordinal; }
    public final int compareTo(E other) {
        if (Vm.classOf(this) != Vm.classOf(other) && getDeclaringClass() != other.getDeclaringClass()) {
            throw new ClassCastException();
        }
        return ordinal - other.ordinal();
    }
    public final Class<E> getDeclaringClass() {
        int parent = Vm.superclass(Vm.classOf(this));
        return (Class<E>) Class.of(parent == Enum.class.type ? Vm.classOf(this) : parent);
    }
    public String toString() { return name; }
}

public abstract class Record {}
public final class Void { private Void() {} }
public interface Cloneable {}
public interface Runnable { void run(); }
public interface Comparable<T> { int compareTo(T other); }
public interface AutoCloseable { void close() throws Exception; }

public interface Iterable<T> {
    Iterator<T> iterator();
    default void forEach(Consumer<? super T> action) { for (T element : this) action.accept(element); }
    default Spliterator<T> spliterator() { return Spliterators.spliteratorUnknownSize(iterator(), 0); }
}

public interface CharSequence {
    int length();
    char charAt(int index);
    CharSequence subSequence(int begin, int end);
    default boolean isEmpty() { return length() == 0; }
    default IntStream chars() { return IntStream.range(0, length()).map(i -> charAt(i)); }
}

public @interface Override {}
public @interface Deprecated {}
public @interface FunctionalInterface {}
public @interface SafeVarargs {}
public @interface SuppressWarnings {}
