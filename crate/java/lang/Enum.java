package java.lang;

import java.io.Serializable;
import steplog.*;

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
