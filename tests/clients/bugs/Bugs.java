import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;

/** Applications with a common bug (see README.md). Arguments: the bug's name, and `bug` or `twin`. */
public class Bugs {
    static final String BOOTSTRAP = System.getenv("KAFKA_BOOTSTRAP_SERVERS");
    static final Duration POLL = Duration.ofMillis(200);

    public static void main(String[] args) throws Exception {
        boolean bug = args[1].equals("bug");
        switch (args[0]) {
            case "acks-1" -> acks1(bug);
            case "read-uncommitted" -> readUncommitted(bug);
            case "slow-consumer" -> slowConsumer(bug);
            case "no-transaction" -> noTransaction(bug);
            default -> throw new IllegalArgumentException(args[0]);
        }
    }

    /** Treats a record as stored once the leader alone has it. */
    static void acks1(boolean bug) throws Exception {
        try (var producer = producer(Map.of("acks", bug ? "1" : "all"))) {
            for (int i = 0; i < 10; i++) producer.send(new ProducerRecord<>("orders", "order-" + i, "order-" + i)).get();
        }
    }

    /** Reads the output of a transactional producer with the default isolation level. */
    static void readUncommitted(boolean bug) {
        try (var consumer = consumer(bug ? Map.of() : Map.of("isolation.level", "read_committed"))) {
            while (!isAtEnd(consumer)) {
                var records = consumer.poll(POLL);
                for (var record : records) System.out.println("shipped " + record.value());
                if (!records.isEmpty()) consumer.commitSync();
            }
        }
    }

    /** Needs longer for the records of one poll than max.poll.interval.ms, which is scaled down from 5 minutes. */
    static void slowConsumer(boolean bug) throws Exception {
        try (var consumer = consumer(Map.of("max.poll.interval.ms", 2000, "max.poll.records", bug ? 500 : 2))) {
            while (!isAtEnd(consumer)) {
                var records = consumer.poll(POLL);
                for (var record : records) {
                    Thread.sleep(300);
                    System.out.println("shipped " + record.value());
                }
                try {
                    if (!records.isEmpty()) consumer.commitSync();
                } catch (CommitFailedException error) {
                    System.err.println(error);
                }
            }
        }
    }

    /** Expects one invoice for each order, but writes invoices and offsets separately. */
    static void noTransaction(boolean bug) throws Exception {
        try (var producer = producer(bug ? Map.of() : Map.of("transactional.id", "invoicing"));
             var consumer = consumer(Map.of("isolation.level", "read_committed"))) {
            if (!bug) producer.initTransactions();
            while (!isAtEnd(consumer)) {
                var records = consumer.poll(POLL);
                if (records.isEmpty()) continue;
                if (!bug) producer.beginTransaction();
                for (var record : records) producer.send(new ProducerRecord<>("invoices", record.key(), record.value())).get();
                if (bug) {
                    consumer.commitSync();
                } else {
                    producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
                    producer.commitTransaction();
                }
            }
        }
    }

    static Producer<String, String> producer(Map<String, Object> settings) {
        var config = new HashMap<>(settings);
        config.put("bootstrap.servers", BOOTSTRAP);
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    static Consumer<String, String> consumer(Map<String, Object> settings) {
        var config = new HashMap<>(settings);
        config.putAll(Map.of(
            "bootstrap.servers", BOOTSTRAP, "group.id", "shop", "auto.offset.reset", "earliest", "enable.auto.commit", false));
        var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of("orders"));
        return consumer;
    }

    static boolean isAtEnd(Consumer<?, ?> consumer) {
        Set<TopicPartition> partitions = consumer.assignment();
        return !partitions.isEmpty() && partitions.stream().allMatch(partition -> consumer.currentLag(partition).orElse(1) == 0);
    }
}
