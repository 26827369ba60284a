// Object, Class, Enum, Throwable, and the exceptions that the language throws.
import java.io.*;
import java.util.*;

public class Throwables extends Checks {
    enum Level { LOW, HIGH { public String toString() { return "high"; } } }
    static class Point implements Cloneable {
        int x = 1;
        public Point clone() throws CloneNotSupportedException { return (Point) super.clone(); }
        public int hashCode() { return 255; }
    }
    static class Failure extends RuntimeException {
        Failure(String message) { super(message, null, false, false); }
        Failure() { this(0); }
        Failure(int code) { super("code " + code); }
        public String getMessage() { return "<" + super.getMessage() + ">"; }
    }
    static class Broken { static int value = Integer.parseInt("x"); }

    public static void main(String[] args) throws Exception {
        Object point = new Point(), text = "text";
        row(point, ((Point) point).clone().x, point.getClass(), Point.class.getSimpleName(), Runnable.class,
            Object.class, int.class, int.class.isInterface(), void.class.isPrimitive(),
            new int[0].getClass(), args.getClass().getSimpleName(), Number.class.isAssignableFrom(Long.class),
            Comparable.class.isInstance(text), text.getClass() == String.class, String.class.cast(null));
        row(Level.valueOf("HIGH"), Level.HIGH.name(), Level.HIGH.compareTo(Level.LOW), Level.HIGH.getDeclaringClass());
        int zero = args.length;
        show(() -> Level.valueOf("low"), () -> Level.valueOf(null), () -> (Integer) text, () -> Long.class.cast(text),
            () -> 1 / zero, () -> args[0], () -> new int[zero - 1], () -> ((Object[]) new String[1])[0] = 1,
            () -> new Exception("a", null).initCause(null), () -> new Exception().initCause(new Error("b")).getCause());
        IOException io = new IOException("disk");
        row(new RuntimeException(io), new UncheckedIOException(io).getCause(), new IllegalStateException(),
            new Failure(),
            new AssertionError(1), new AssertionError(io).getCause(), new IndexOutOfBoundsException(3));
        StackTraceElement top = new Failure().getStackTrace()[0];
        row(top, top.getMethodName(), top.getLineNumber());
        try (Closeable first = () -> { throw io; }; AutoCloseable second = null) {
            throw new IllegalStateException("body", new Failure("cause"));
        } catch (IllegalStateException e) {
            row(e, e.getSuppressed(), e.getCause().getStackTrace().length);
        }
        // Without frames, because the launcher's differ.
        class Quiet extends Exception { Quiet(String message, Throwable cause) { super(message, cause, true, false); } }
        Exception outer = new Quiet("outer", new Quiet("middle", new Failure("inner")));
        outer.addSuppressed(new Quiet("closing", outer));
        outer.printStackTrace(System.out);
        try { row(Broken.value); } catch (ExceptionInInitializerError e) { row(e, e.getCause()); }
        row(System.getProperty("topic"), System.setProperty("topic", "a"), System.getProperty("topic", "b"),
            System.clearProperty("topic"), System.getenv("NO_SUCH_VARIABLE"),
            System.getProperty("line.separator").length());
    }
}
