package java.lang;

import java.io.Serializable;
import java.util.*;
import steplog.*;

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
    public String getCanonicalName() {
        if (isArray()) Vm.unsupported("Class.getCanonicalName of an array");
        return getName().matches(".*[$][0-9].*") ? null : getName().replace('$', '.');
    }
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
