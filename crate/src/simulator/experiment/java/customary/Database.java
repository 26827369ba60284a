static final DemoDatabase db = new DemoDatabase();

/** Stands in for a real database. It is in memory, and prints each committed write. */
static final class DemoDatabase {
    private final List<String[]> writes = new ArrayList<>();
    private int committed;
    /** Has the open transaction. The calls of other threads wait for its end. */
    private Thread owner;

    void insert(String table, String key, String value) { write(table, key, Objects.requireNonNull(value)); }
    void put(String table, String key, String value) { insert(table, key, value); }
    void delete(String table, String key) { write(table, key, null); }
    boolean insertIfAbsent(String table, String key, String value) { return compareAndSet(table, key, null, value); }
    synchronized boolean compareAndSet(String table, String key, String expected, String value) {
        if (!Objects.equals(get(table, key), expected)) return false;
        put(table, key, value);
        return true;
    }
    synchronized long add(String table, String key, long amount) {
        long sum = Math.addExact(Long.parseLong(rows(table).getOrDefault(key, "0")), amount);
        put(table, key, Long.toString(sum));
        return sum;
    }
    String get(String table, String key) { return rows(table).get(key); }
    boolean contains(String table, String key) { return rows(table).containsKey(key); }
    synchronized Map<String, String> rows(String table) {
        awaitTurn();
        Map<String, String> rows = new LinkedHashMap<>();
        for (String[] write : writes) if (write[0].equals(table)) rows.compute(write[1], (key, old) -> write[2]);
        return rows;
    }
    synchronized boolean isInTransaction() { return owner == Thread.currentThread(); }
    synchronized void begin() {
        if (isInTransaction()) throw new IllegalStateException("A transaction is already open");
        awaitTurn();
        owner = Thread.currentThread();
    }
    synchronized void commit() {
        if (!isInTransaction()) throw new IllegalStateException("No transaction is open");
        for (; committed < writes.size(); committed++) {
            System.out.println("db " + Arrays.toString(writes.get(committed)));
        }
        owner = null;
        notifyAll();
    }
    synchronized void rollback() {
        if (!isInTransaction()) return;
        writes.subList(committed, writes.size()).clear();
        commit();
    }
    private synchronized void write(String table, String key, String value) {
        String[] write = {Objects.requireNonNull(table), Objects.requireNonNull(key), value};
        boolean isAlone = !isInTransaction();
        if (isAlone) begin();
        writes.add(write);
        if (isAlone) commit();
    }
    private void awaitTurn() {
        boolean wasInterrupted = false;
        while (owner != null && !isInTransaction()) {
            try {
                wait();
            } catch (InterruptedException e) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) Thread.currentThread().interrupt();
    }
}
