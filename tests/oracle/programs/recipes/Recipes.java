import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;

/**
 * Follows the book's advice, and the mistakes that it warns of. A client has Kafka's defaults, except for the settings
 * that its check names. Arguments: the bootstrap address and the run's number. Prints one JSON object.
 */
public class Recipes extends ChapterClaims {
    static final Map<String, Check> CHECKS = new TreeMap<>();

    public static void main(String[] args) throws Exception {
        bootstrap = args[0];
        admin = Admin.create(settings());
        OffsetRecipes.register();
        FailureRecipes.register();
        SettingRecipes.register();
        ShareRecipes.register();
        ProducerRecipes.register();
        DatabaseRecipes.register();
        StreamsRecipes.register();
        HangingTransactionRecipes.register();
        // Most of the time is spent waiting for Kafka's default timeouts, so the checks run in parallel.
        var pool = Executors.newCachedThreadPool();
        Map<String, Future<Object>> running = new TreeMap<>();
        CHECKS.forEach((key, check) -> running.put(key, pool.submit(() -> check.run(key + "-" + args[1]))));
        Map<String, Object> found = new TreeMap<>();
        for (var check : running.entrySet()) {
            try {
                found.put(check.getKey(), check.getValue().get(8, TimeUnit.MINUTES));
            } catch (ExecutionException | TimeoutException e) {
                System.err.println(check.getKey() + " failed: " + e);
            }
        }
        System.out.println(new ObjectMapper().writeValueAsString(found));
        System.exit(found.size() == CHECKS.size() ? 0 : 1);
    }

    static KafkaConsumer<String, String> subscriber(String name, Object... pairs) {
        var config = settings(pairs);
        config.put("group.id", name);
        for (String part : List.of("key", "value"))
            config.putIfAbsent(part + ".deserializer", "org.apache.kafka.common.serialization.StringDeserializer");
        var consumer = new KafkaConsumer<String, String>(config);
        consumer.subscribe(List.of(name));
        return consumer;
    }

    /** A topic with v0, v1 and v2 in one batch, and a group that has committed offset 0. */
    static TopicPartition backlog(String name) throws Exception {
        var partition = filled(name, 3);
        admin.alterConsumerGroupOffsets(name, Map.of(partition, new OffsetAndMetadata(0))).all().get();
        return partition;
    }

    /** Sends from a new producer, which therefore has the current metadata. */
    static void send(String topic, int count) throws Exception {
        try (var producer = producer()) {
            for (int i = 0; i < count; i++) producer.send(new ProducerRecord<>(topic, "k" + i, "v" + i)).get();
        }
    }

    /** Polls until the consumer has this many partitions, and is at the end of each. */
    static List<String> catchUp(KafkaConsumer<String, String> consumer, int partitions) {
        List<String> values = new ArrayList<>();
        do consumer.poll(POLL).forEach(record -> values.add(record.value()));
        while (consumer.assignment().size() < partitions || consumer.endOffsets(consumer.assignment()).entrySet().stream()
            .anyMatch(end -> consumer.position(end.getKey()) < end.getValue()));
        return values;
    }

    /** What the group's next member receives. */
    static List<String> afterRestart(String name, Object... pairs) {
        try (var consumer = subscriber(name, pairs)) {
            return catchUp(consumer, 1);
        }
    }

    static void addPartition(String topic) throws Exception {
        admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2))).all().get();
        while (admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().size() < 2)
            Thread.sleep(POLL.toMillis());
    }

    /** The class of the innermost exception, or "none". */
    static String thrown(Callable<?> call) {
        try {
            call.call();
            return "none";
        } catch (Exception e) {
            Throwable cause = e;
            while (cause.getCause() != null) cause = cause.getCause();
            return cause.getClass().getSimpleName();
        }
    }

    record Listener(Runnable assigned, Runnable revoked) implements ConsumerRebalanceListener {
        public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
            assigned.run();
        }

        public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
            revoked.run();
        }
    }

    /** The values that polls return during a rebalance, and in the three seconds after it. */
    static List<String> rebalance(KafkaConsumer<String, String> consumer) {
        int generation = consumer.groupMetadata().generationId();
        consumer.enforceRebalance();
        List<String> values = new ArrayList<>();
        while (consumer.groupMetadata().generationId() == generation)
            consumer.poll(POLL).forEach(record -> values.add(record.value()));
        consumer.poll(POLL.multipliedBy(30)).forEach(record -> values.add(record.value()));
        return values;
    }
}
