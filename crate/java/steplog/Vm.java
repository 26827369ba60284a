package steplog;

/** The interpreter's own operations. Only the library can name this package. No method here throws. */
public final class Vm {
    // Classes are numbered.
    public static native int classOf(Object object);
    /** As Class.getName returns it. */
    public static native String className(int type);
    public static native String simpleName(int type);
    public static native boolean isSubtype(int type, int of);
    /** -1 for Object and for an interface. */
    public static native int superclass(int type);
    /** The class of that name among those that instantiate can create, or -1. */
    public static native int findPlugin(String name);
    /** For a program's own classes and those in Plugins. Null without a constructor of no parameters. */
    public static native Object instantiate(int type) throws ReflectiveOperationException;
    public static native int identityHash(Object object);
    /** A shallow copy of an object or array. */
    public static native Object copy(Object object);

    /** -1 if it is no array. */
    public static native int arrayLength(Object array);
    public static native <T> T[] newArrayLike(T[] array, int length);
    /** False if the types or the ranges do not fit. */
    public static native boolean arraycopy(Object from, int fromIndex, Object to, int toIndex, int length);

    // A string's characters are in the interpreter, so String has no fields. `new String(…)` calls String.create(…).
    public static native int length(String text);
    /** The caller checks the indexes of these four. */
    public static native char charAt(String text, int index);
    public static native String fromChars(char[] chars, int offset, int count);
    public static native void getChars(String text, int begin, int end, char[] to, int toIndex);
    public static native String substring(String text, int begin, int end);
    public static native String concat(String first, String second);
    /** As String.compareTo. */
    public static native int compare(String first, String second);
    public static native int indexOf(String text, String part, int from);
    public static native int hash(String text);
    public static native String intern(String text);
    public static native String changeCase(String text, boolean upper);
    /** Unicode's properties as bits: 1 alphabetic, 2 numeric, 4 upper case, 8 lower case. */
    public static native int properties(int codePoint);
    /** Malformed input becomes U+FFFD, and a lone surrogate a question mark, as in Java. */
    public static native String decodeUtf8(byte[] bytes, int offset, int length);
    public static native byte[] encodeUtf8(String text);
    /**
     * The start and end of each group of the first match at or after `from`, with -1 for a group without a match.
     * The syntax is that of the Rust crate regex-lite. Empty if nothing matches, and null for an invalid pattern.
     */
    public static native int[] find(String pattern, String text, int from);

    public static native long doubleBits(double value);
    public static native double bitsDouble(long bits);
    public static native int floatBits(float value);
    public static native float bitsFloat(int bits);
    /** Correctly rounded. The caller checks that it is decimal digits with an optional sign, point and exponent. */
    public static native double parseDouble(String text);
    public static native float parseFloat(String text);
    /** By number: sqrt, floor, ceil, rint, pow, exp, log, log10, sin, cos, tan, atan2, cbrt, hypot. */
    public static native double math(int function, double x, double y);

    /** Stream 1 is standard output, and 2 standard error. */
    public static native void print(int stream, String text);
    public static native long nanoTime();
    public static native long currentTimeMillis();
    /** From the run's seed. */
    public static native long random();

    // Threads switch only in a program's own code and in park, so library code between those is atomic. The search
    // for data races also switches inside a collection that the program has created.
    /** Runs Launcher.runThread(thread) in a new thread of the interpreter, and returns that one's number. */
    public static native int spawn(Thread thread);
    /** Null until setCurrentThread, in the first thread and in that of a signal. */
    public static native Thread currentThread();
    public static native void setCurrentThread(Thread thread);
    /** As LockSupport: it may return early, and an earlier unpark ends it. Negative for no timeout; 0 yields. */
    public static native void park(long nanos);
    public static native void unpark(int thread);
    /** A hot thread has the speed of code that a JVM has compiled. Returns the previous value. */
    public static native boolean setHot(boolean isHot);
    /** Computes for this long, at any speed. */
    public static native void spend(int nanos);
    /**
     * Takes the time of the instructions that a fast path has skipped, at the thread's speed. Share links place their
     * faults at instants, so a faster library must not move a program in virtual time.
     */
    public static native void skipped(int nanos);
    /** Ends every thread. */
    public static native void halt(int exitCode);
    /** The program's own frames of this thread, innermost first, each as class, method, file and line number. */
    public static native String[] stackTrace();
    /** Stops the program, and says that this is not supported. It cannot be caught. */
    public static native void unsupported(String what);
}
