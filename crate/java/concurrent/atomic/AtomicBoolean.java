package java.util.concurrent.atomic;

public class AtomicBoolean {
    private boolean value;

    public AtomicBoolean() {}
    public AtomicBoolean(boolean value) { this.value = value; }
    public final boolean get() { return value; }
    public final void set(boolean value) { this.value = value; }
    public final boolean getAndSet(boolean next) { boolean old = value; value = next; return old; }
    public final boolean compareAndSet(boolean a, boolean b) { if (value != a) return false; value = b; return true; }
    public String toString() { return String.valueOf(value); }
}
