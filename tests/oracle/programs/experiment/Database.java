import com.fasterxml.jackson.databind.JsonNode;
import java.sql.SQLException;
import java.util.*;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** One program's connection to the database in {@link Measured}. */
final class Database {
    private final Program program;
    /** Null outside a transaction. */
    private List<Runnable> uncommitted;

    Database(Program program) {
        this.program = program;
    }

    void insert(JsonNode row) {
        insert(row.get("table"), program.fill(row.get("key")), program.fill(row.get("value")), row.get("how").asText());
    }

    void run(JsonNode call) throws SQLException {
        String kind = Program.variant(call);
        JsonNode table = call.path(kind).get("table");
        switch (kind) {
            case "Begin" -> {
                if (uncommitted != null) throw new SQLException("A transaction is already open. Use db.commit or db.rollback first.");
                uncommitted = new ArrayList<>();
            }
            case "Commit" -> {
                if (uncommitted == null) throw new SQLException("No transaction is open. Use db.begin first.");
                apply(uncommitted);
                uncommitted = null;
            }
            case "Rollback" -> rollback();
            case "Delete" -> {
                String key = program.fill(call.get(kind).get("key"));
                write(() -> rows(table).removeIf(row -> row[0].equals(key)));
            }
            case "Select" -> {
                program.records = new ArrayList<>();
                for (String[] row : rows(table))
                    program.records.add(new ConsumerRecord<>(name(table), 0, program.records.size(), row[0], row[1]));
            }
            case "SaveOffset" -> {
                var record = program.record();
                insert(table, record.topic() + "-" + record.partition(), "" + (record.offset() + 1), "Upsert");
            }
            default -> throw new AssertionError("unknown database statement " + kind);
        }
    }

    void rollback() {
        uncommitted = null;
    }

    Optional<Long> savedOffset(JsonNode table, TopicPartition partition) {
        return find(table, partition.toString()).map(row -> Long.parseLong(row[1]));
    }

    private void insert(JsonNode table, String key, String value, String how) {
        write(() -> {
            var existing = find(table, key);
            if (existing.isEmpty() || how.equals("Always")) rows(table).add(new String[] {key, value});
            else if (how.equals("Upsert")) existing.get()[1] = value;
        });
    }

    private void write(Runnable change) {
        if (uncommitted == null) apply(List.of(change));
        else uncommitted.add(change);
    }

    private static synchronized void apply(List<Runnable> changes) {
        changes.forEach(Runnable::run);
    }

    private Optional<String[]> find(JsonNode table, String key) {
        return rows(table).stream().filter(row -> row[0].equals(key)).findFirst();
    }

    private List<String[]> rows(JsonNode table) {
        return Measured.table(name(table));
    }

    private String name(JsonNode table) {
        return program.tableNames.get(table.asInt()).asText();
    }
}
