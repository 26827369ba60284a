package java.lang;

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
