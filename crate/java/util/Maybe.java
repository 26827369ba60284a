package java.util;

import java.util.function.*;

abstract class Maybe<T> {
    final T value;

    Maybe(T value) { this.value = value; }
    public boolean isPresent() { return value != null; }
    public boolean isEmpty() { return value == null; }
    public boolean equals(Object o) {
        return o instanceof Maybe<?> other && getClass() == o.getClass() && Objects.equals(value, other.value);
    }
    public int hashCode() { return Objects.hashCode(value); }
    public String toString() { return getClass().getSimpleName() + (value == null ? ".empty" : "[" + value + "]"); }
    T require() { if (value == null) throw new NoSuchElementException("No value present"); return value; }
    <X extends Throwable> T require(Supplier<? extends X> e) throws X {
        if (value == null) throw e.get();
        return value;
    }
}
