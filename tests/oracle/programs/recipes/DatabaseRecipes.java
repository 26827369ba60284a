import java.util.*;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.TopicPartition;

/** A consumer that stores its offsets with its rows. Each check returns the rows after the last start. */
class DatabaseRecipes extends Recipes {
    /** What the rebalance listener does about the assigned partitions that have no stored offset. */
    interface Fallback extends BiConsumer<KafkaConsumer<String, String>, List<TopicPartition>> {}

    static final Fallback NOTHING = (consumer, missing) -> {};
    static final Fallback SEEK_EACH = (consumer, missing) -> missing.forEach(partition -> consumer.seekToBeginning(List.of(partition)));
    static final Fallback SEEK_LIST = KafkaConsumer::seekToBeginning;

    final List<String> rows = new ArrayList<>();
    final Map<TopicPartition, Long> offsets = new HashMap<>();

    static void register() {
        CHECKS.put("database_no_fallback", name -> restarts(name, NOTHING, 1));
        CHECKS.put("database_seek_each", name -> restarts(name, SEEK_EACH, 1));
        CHECKS.put("database_seek_list", name -> restarts(name, SEEK_LIST, 1));
        CHECKS.put("database_own_offset", name -> restarts(name, SEEK_EACH, 0));
        CHECKS.put("database_existing_group", name -> existingGroup(name, false));
        CHECKS.put("database_existing_group_copied", name -> existingGroup(name, true));
    }

    /** The first start fails before its first database commit, and close() commits to Kafka. Two more starts follow. */
    static Object restarts(String name, Fallback fallback, int increment) throws Exception {
        filled(name, 3);
        new DatabaseRecipes().consume(name, fallback, increment);
        var database = new DatabaseRecipes();
        for (int start = 0; start < 2; start++) database.consume(name, fallback, increment);
        return database.rows;
    }

    /** The rows were written while the group kept its offsets only in Kafka. */
    static Object existingGroup(String name, boolean copiesOffsets) throws Exception {
        var partition = backlog(name);
        var database = new DatabaseRecipes();
        database.rows.addAll(afterRestart(name));
        if (copiesOffsets) database.offsets.put(partition, committed(name, partition));
        database.consume(name, SEEK_EACH, 1);
        return database.rows;
    }

    /** Stores each record with its offset plus `increment`. */
    void consume(String name, Fallback fallback, int increment) {
        var partition = new TopicPartition(name, 0);
        try (var consumer = subscriber(name)) {
            consumer.subscribe(List.of(name), new Listener(() -> {
                offsets.forEach(consumer::seek);
                fallback.accept(consumer, consumer.assignment().stream().filter(one -> !offsets.containsKey(one)).toList());
            }, () -> {}));
            for (String value : catchUp(consumer, 1)) {
                rows.add(value);
                offsets.put(partition, Long.parseLong(value.substring(1)) + increment);
            }
        }
    }
}
