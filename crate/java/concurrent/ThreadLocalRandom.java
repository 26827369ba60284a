// Library code is atomic, so all threads share one generator.
package java.util.concurrent;

public final class ThreadLocalRandom extends java.util.Random {
    private static final ThreadLocalRandom INSTANCE = new ThreadLocalRandom();

    private ThreadLocalRandom() {}
    public static ThreadLocalRandom current() { return INSTANCE; }
    public void setSeed(long seed) { throw new UnsupportedOperationException(); }
}
