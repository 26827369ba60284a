// A program has no environment variables, and only the properties that it sets.
package java.lang;

import java.io.PrintStream;
import java.util.*;
import steplog.*;

public final class System {
    public static final PrintStream out = new PrintStream(1), err = new PrintStream(2);

    private static final class Own { static final Map<String, String> PROPERTIES = new HashMap<>(); }

    private System() {}
    public static long currentTimeMillis() { return Vm.currentTimeMillis(); }
    public static long nanoTime() { return Vm.nanoTime(); }
    public static void exit(int status) { Launcher.exit(status); }
    public static void gc() {}
    public static String lineSeparator() { return "\n"; }
    public static int identityHashCode(Object object) { return object == null ? 0 : Vm.identityHash(object); }
    public static void arraycopy(Object from, int fromIndex, Object to, int toIndex, int length) {
        if (from == null || to == null) throw new NullPointerException();
        if (Vm.arraycopy(from, fromIndex, to, toIndex, length)) return;
        if (fromIndex < 0 || toIndex >= 0) checkCopy("source", from, fromIndex, length);
        checkCopy("destination", to, toIndex, length);
        throw new ArrayStoreException("arraycopy: type mismatch");
    }
    private static void checkCopy(String side, Object array, int index, int length) {
        int size = Vm.arrayLength(array);
        if (size < 0 || index >= 0 && length >= 0 && index <= size - length) return;
        String type = array instanceof Object[] ? "object array" : array.getClass().getSimpleName().replace("[]", "");
        String bounds = " out of bounds for " + type + "[" + size + "]";
        throw new ArrayIndexOutOfBoundsException("arraycopy: " + (index < 0 ? side + " index " + index + bounds
            : length < 0 ? "length " + length + " is negative"
            : "last " + side + " index " + ((long) index + length) + bounds));
    }
    public static Map<String, String> getenv() { return Collections.emptyMap(); }
    public static String getenv(String name) { return getenv().get(Objects.requireNonNull(name)); }
    public static String getProperty(String key) { return getProperty(key, null); }
    public static String getProperty(String key, String fallback) {
        if (Own.PROPERTIES.containsKey(checked(key))) return Own.PROPERTIES.get(key);
        // Every JVM defines these, so a program does not expect null.
        String standard = "^(os|user|file|path|java\\.(version|vendor|vm|home|class|io|runtime|specification))\\b";
        if (Vm.find(standard, key, 0).length > 0) Vm.unsupported("the system property " + key);
        return key.equals("line.separator") ? "\n" : fallback;
    }
    public static String setProperty(String key, String value) {
        return Own.PROPERTIES.put(checked(key), Objects.requireNonNull(value));
    }
    public static String clearProperty(String key) { return Own.PROPERTIES.remove(checked(key)); }
    private static String checked(String key) {
        if (Objects.requireNonNull(key, "key can't be null").isEmpty()) {
            throw new IllegalArgumentException("key can't be empty");
        }
        return key;
    }
}
