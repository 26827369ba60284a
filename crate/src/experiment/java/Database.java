static final DemoDatabase db = new DemoDatabase();

/** Stands in for a real database. It is in memory, and prints each committed write. */
static final class DemoDatabase {
    private final List<String[]> writes = new ArrayList<>();
    private int committed;
    private boolean isOpen;

    void insert(String table, String key, String value) { write(table, key, Objects.requireNonNull(value)); }
    void put(String table, String key, String value) { insert(table, key, value); }
    void delete(String table, String key) { write(table, key, null); }
    synchronized boolean insertIfAbsent(String table, String key, String value) {
        if (contains(table, key)) return false;
        insert(table, key, value);
        return true;
    }
    String get(String table, String key) { return rows(table).get(key); }
    boolean contains(String table, String key) { return rows(table).containsKey(key); }
    synchronized Map<String, String> rows(String table) {
        Map<String, String> rows = new LinkedHashMap<>();
        for (String[] write : writes) if (write[0].equals(table)) rows.compute(write[1], (key, old) -> write[2]);
        return rows;
    }
    synchronized boolean isInTransaction() { return isOpen; }
    synchronized void begin() {
        if (isOpen) throw new IllegalStateException("A transaction is already open");
        isOpen = true;
    }
    synchronized void commit() {
        if (!isOpen) throw new IllegalStateException("No transaction is open");
        for (isOpen = false; committed < writes.size(); committed++) {
            System.out.println("db " + Arrays.toString(writes.get(committed)));
        }
    }
    synchronized void rollback() {
        writes.subList(committed, writes.size()).clear();
        isOpen = false;
    }
    private synchronized void write(String table, String key, String value) {
        writes.add(new String[] {Objects.requireNonNull(table), Objects.requireNonNull(key), value});
        if (isOpen) return;
        begin();
        commit();
    }
}
