// An effect that a fragment is supplied with. The other side is src/runner/java/effects.rs.
// src/experiment/java/customs.rs has its counterpart for a real JVM.
package steplog.app;

import java.util.*;
import steplog.Threads;

public final class Database {
    /** From an effect to the return of its call, so that a crash can come between any two effects. */
    static final long RESPONSE_NANOS = 1_000_000;
    /** Has the open transaction. The calls of other threads wait for its end. */
    private static Thread owner;

    /** Keys and values, with the writes of the open transaction. */
    private static native Object[] readRows(String table);
    /** A null value deletes the key. */
    private static native void writeRow(String table, String key, String value, boolean replaces);
    private static native void beginTransaction();
    private static native void endTransaction(boolean commits);

    public void insert(String table, String key, String value) { write(table, key, Objects.requireNonNull(value), false); }
    public void put(String table, String key, String value) { write(table, key, Objects.requireNonNull(value), true); }
    public void delete(String table, String key) { write(table, key, null, true); }
    public boolean insertIfAbsent(String table, String key, String value) {
        if (read(table).containsKey(key)) return respond(false);
        insert(table, key, value);
        return true;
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
        end(true);
        respond(null);
    }
    public void rollback() { if (isInTransaction()) end(false); }

    private static void end(boolean commits) {
        endTransaction(commits);
        owner = null;
        Threads.signal();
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
        awaitTurn();
        writeRow(Objects.requireNonNull(table), Objects.requireNonNull(key), value, replaces);
        respond(null);
    }
    private static <T> T respond(T result) {
        Threads.awaitUninterruptibly(() -> false, RESPONSE_NANOS);
        return result;
    }
}
