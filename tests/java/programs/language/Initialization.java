// When classes are initialized, and which instances and variables inner classes get.
import java.util.function.Supplier;

public class Initialization {
    static int print(Object line) { System.out.println(line); return 1; }

    interface WithDefault { int A = print("WithDefault"); default int a() { return A; } }
    interface Plain { int B = print("Plain"); }
    interface Task { int C = print("Task"); void run(); default void twice() { run(); run(); } }
    static class Base { static { print("Base"); } }
    static class Derived extends Base implements Plain, WithDefault { static { print("Derived"); } }

    static class Slow {
        static int value;
        static {
            try { Thread.sleep(300); } catch (InterruptedException e) { throw new Error(e); }
            value = 5;
        }
    }

    static class Outer {
        final String name;
        Outer(String name) { this.name = name; }
        class Inner { String outer() { return name; } }

        void run(int captured) {
            class Local extends Inner { public String toString() { return name + outer() + captured; } }
            print(new Outer("b") { Object create() { return new Local(); } }.create());
            print(new Outer("c").new Inner() { String both() { return name + outer(); } }.both());
            Supplier<Inner> inner = Inner::new;
            Supplier<Local> local = Local::new;
            print(inner.get().outer() + local.get());
        }
    }

    static Object first() { return new Object() {}; }
    static Object second() { return new Object() { public String toString() { return new Object() {}.getClass().getName(); } }; }

    static class Early {
        Early() { print(this); }
        private String pick(int value) { return "private"; }
    }
    static class Constants extends Early {
        final int one = 1, two = one + 1;
        String pick(long value) { return "own"; }
        public String toString() {
            return switch (2) { case (char) 1 -> "one"; case two -> "two " + two; default -> ""; };
        }
    }

    record Length(int value) { Length(String value) { this(value.length()); } }
    record Count(int... values) { Count {} }

    public static void main(String[] args) throws Exception {
        print(new Derived().a());
        Task task = () -> {};
        print("after the lambda");

        Thread other = new Thread(() -> { int value = Slow.value; });
        other.start();
        Thread.sleep(100);
        print(Slow.value);

        new Outer("a").run(1);
        Outer none = null;
        try { none.new Inner(); } catch (NullPointerException e) { print("no enclosing instance"); }
        print(first().getClass().getName() + " " + second().getClass().getName() + " " + second());
        print(new Length("abc") + " " + new Length(1) + " " + new Count(1, 2).values().length);
        print(new Constants().pick(1));
    }
}
