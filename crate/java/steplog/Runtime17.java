// What compiled code and the interpreter call for the statements and the exceptions of the language.
package steplog;

public final class Runtime17 {
    public static void enter(Object object) { Monitor.find(object).enter(); }
    public static void exit(Object object) { Monitor.find(object).exit(); }
    public static void close(AutoCloseable resource, Throwable primary) throws Exception {
        if (resource == null) return;
        if (primary == null) resource.close();
        else try { resource.close(); } catch (Throwable thrown) { primary.addSuppressed(thrown); }
    }
    public static void nullPointer(String message) { throw new NullPointerException(message); }
    public static void divisionByZero() { throw new ArithmeticException("/ by zero"); }
    public static void indexOutOfBounds(int index, int length) {
        throw new ArrayIndexOutOfBoundsException("Index " + index + " out of bounds for length " + length);
    }
    public static void negativeSize(int size) { throw new NegativeArraySizeException("" + size); }
    public static void classCast(int from, int to) {
        String a = Vm.className(from), b = Vm.className(to);
        String where = module(a).equals(module(b)) ? a + " and " + b + " are in " + module(a)
            : a + " is in " + module(a) + "; " + b + " is in " + module(b);
        throw new ClassCastException("class " + a + " cannot be cast to class " + b + " (" + where + ")");
    }
    private static String module(String name) {
        boolean base = Vm.find("^(\\[+L)?java\\.|^\\[+.$", name, 0).length > 0;
        return base ? "module java.base of loader 'bootstrap'" : "unnamed module of loader 'app'";
    }
    public static void arrayStore(int type) { throw new ArrayStoreException(Vm.className(type)); }
    public static void stackOverflow() { throw new StackOverflowError(); }
    public static Object notInstantiable() throws ReflectiveOperationException {
        throw new IllegalAccessException("the class and its constructor must be public, and the class not abstract");
    }
    public static Throwable initializerFailed(Throwable thrown) {
        return thrown instanceof Error ? thrown : new ExceptionInInitializerError(thrown);
    }
}
