// An effect that a fragment is supplied with. The other side is src/runner/java/effects.rs.
// src/experiment/java/customary has its counterpart for a real JVM.
package steplog.app;

import java.util.*;
import steplog.Threads;

public final class Database {
    /** From an effect to the return of its call, so that a crash can come between any two effects. */
    static final long RESPONSE_NANOS = 1_000_000;
    /** The timeout is InnoDB's default. It also ends a deadlock. */
    private static final long LOCK_RETRY_MILLIS = 20, LOCK_TIMEOUT_MILLIS = 50_000;
    private static final int DONE = 0, LOCKED = 2, FAILED = 3;
    /** Has the open transaction. The calls of other threads wait for its end. */
    private static Thread owner;

    /** Keys and values, with the writes of the open transaction. */
    private static native Object[] readRows(String table);
    /** A null value deletes the key. */
    private static native int writeRow(
        String table, String key, String value, boolean replaces, boolean isConditional, String expected);
    /** Tells an exercise's checker. */
    private static native void foundRow(String table, String key);
    private static native void beginTransaction();
    /** Returns whether it has committed. */
    private static native boolean endTransaction(boolean commits);

    public void insert(String table, String key, String value) { write(table, key, Objects.requireNonNull(value), false); }
    public void put(String table, String key, String value) { write(table, key, Objects.requireNonNull(value), true); }
    public void delete(String table, String key) { write(table, key, null, true); }
    public boolean insertIfAbsent(String table, String key, String value) {
        if (!read(table).containsKey(key)) return compareAndSet(table, key, null, value);
        foundRow(table, key);
        return respond(false);
    }
    public boolean compareAndSet(String table, String key, String expected, String value) {
        return write(table, key, Objects.requireNonNull(value), true, true, expected);
    }
    public long add(String table, String key, long amount) {
        while (true) {
            String old = read(table).get(key);
            long sum = Math.addExact(old == null ? 0 : Long.parseLong(old), amount);
            if (compareAndSet(table, key, old, Long.toString(sum))) return sum;
        }
    }
    public String get(String table, String key) { return rows(table).get(key); }
    public boolean contains(String table, String key) { return rows(table).containsKey(key); }
    public Map<String, String> rows(String table) { return respond(read(table)); }

    public boolean isInTransaction() { return owner == Thread.currentThread(); }
    public void begin() {
        if (isInTransaction()) throw new IllegalStateException("A transaction is already open");
        awaitTurn();
        owner = Thread.currentThread();
        beginTransaction();
    }
    public void commit() {
        if (!isInTransaction()) throw new IllegalStateException("No transaction is open");
        if (!respond(end(true))) throw injected("db.commit()");
    }
    public void rollback() { if (isInTransaction()) end(false); }

    private static boolean end(boolean commits) {
        boolean hasCommitted = endTransaction(commits);
        owner = null;
        Threads.signal();
        return hasCommitted;
    }
    private static void awaitTurn() {
        Threads.awaitUninterruptibly(() -> owner == null || owner == Thread.currentThread(), -1);
    }
    private static Map<String, String> read(String table) {
        awaitTurn();
        Map<String, String> rows = new LinkedHashMap<>();
        for (Object row : readRows(Objects.requireNonNull(table))) {
            rows.put((String) ((Object[]) row)[0], (String) ((Object[]) row)[1]);
        }
        return rows;
    }
    private static void write(String table, String key, String value, boolean replaces) {
        write(table, key, value, replaces, false, null);
    }
    private static boolean write(
        String table, String key, String value, boolean replaces, boolean isConditional, String expected) {
        for (long waited = 0; waited < LOCK_TIMEOUT_MILLIS; waited += LOCK_RETRY_MILLIS) {
            awaitTurn();
            int result = writeRow(
                Objects.requireNonNull(table), Objects.requireNonNull(key), value, replaces, isConditional, expected);
            if (result == FAILED) throw respond(injected("the write of " + key + " to " + table));
            if (result != LOCKED) return respond(result == DONE);
            Threads.awaitUninterruptibly(() -> false, LOCK_RETRY_MILLIS * 1_000_000);
        }
        throw new IllegalStateException("Timed out waiting for the lock on " + key + " in " + table);
    }
    static RuntimeException injected(String call) { return new RuntimeException("Injected failure of " + call); }
    private static <T> T respond(T result) {
        Threads.awaitUninterruptibly(() -> false, RESPONSE_NANOS);
        return result;
    }
}
