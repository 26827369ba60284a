package java.lang;

import java.util.*;
import java.util.function.Supplier;
import steplog.*;

public class ThreadLocal<T> {
    public static <S> ThreadLocal<S> withInitial(Supplier<? extends S> supplier) {
        return new ThreadLocal<S>() { protected S initialValue() { return supplier.get(); } };
    }
    private static Map<Object, Object> locals() {
        Thread thread = Vm.currentThread();
        return thread.locals != null ? thread.locals : (thread.locals = new HashMap<>());
    }
    protected T initialValue() { return null; }
    public T get() {
        if (!locals().containsKey(this)) locals().put(this, initialValue());
        return (T) locals().get(this);
    }
    public void set(T value) { locals().put(this, value); }
    public void remove() { locals().remove(this); }
}
