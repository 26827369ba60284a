// Arguments: an address, and then one of
//   reset TOPIC:PARTITIONS… -- KEY=VALUE…   deletes all topics, creates these, and sends the records to `orders`
//   read TOPIC GROUP                         waits until the group, unless it is `-`, has committed all of `orders`,
//                                            and prints what a read_committed consumer of the topic gets
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;

public class Topics {
    public static void main(String[] args) throws Exception {
        Map<String, Object> config = new HashMap<>(Map.of("bootstrap.servers", args[0]));
        List<String> rest = List.of(args).subList(2, args.length);
        if (args[1].equals("read")) {
            read(config, rest.get(0), rest.get(1));
        } else {
            int separator = rest.indexOf("--");
            reset(config, rest.subList(0, separator), rest.subList(separator + 1, rest.size()));
        }
    }

    static void reset(Map<String, Object> config, List<String> topics, List<String> records) throws Exception {
        try (var admin = Admin.create(config)) {
            // That also deletes their committed offsets.
            admin.deleteTopics(admin.listTopics().names().get()).all().get();
            for (String topic : topics) {
                String[] parts = topic.split(":");
                admin.createTopics(List.of(new NewTopic(parts[0], Integer.parseInt(parts[1]), (short) 1))).all().get();
            }
        }
        // One at a time: a new partition can reject the first batch and accept the second.
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            for (String record : records) {
                String[] parts = record.split("=");
                producer.send(new ProducerRecord<>("orders", parts[0], parts[1])).get();
            }
        }
    }

    static void read(Map<String, Object> config, String topic, String group) throws Exception {
        config.put("isolation.level", "read_committed");
        config.put("enable.auto.commit", false);
        if (!group.equals("-")) config.put("group.id", group);
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            while (!group.equals("-") && !isCommitted(consumer)) Thread.sleep(100);
            var partitions = partitionsOf(consumer, topic);
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            // A transaction's markers reach its partitions one after the other, so the last stable offset may be behind.
            Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
            partitions.forEach(partition -> latest.put(partition, OffsetSpec.latest()));
            try (var admin = Admin.create(config)) {
                var ends = admin.listOffsets(latest).all().get();
                while (partitions.stream().anyMatch(it -> consumer.position(it) < ends.get(it).offset())) {
                    consumer.poll(Duration.ofMillis(100)).forEach(record -> System.out.println(record.value()));
                }
            }
        }
    }

    static boolean isCommitted(Consumer<?, ?> consumer) {
        var ends = consumer.endOffsets(partitionsOf(consumer, "orders"));
        var committed = consumer.committed(ends.keySet());
        return ends.keySet().stream().allMatch(it -> ends.get(it) == (committed.get(it) == null ? 0 : committed.get(it).offset()));
    }

    static List<TopicPartition> partitionsOf(Consumer<?, ?> consumer, String topic) {
        return consumer.partitionsFor(topic).stream().map(it -> new TopicPartition(topic, it.partition())).toList();
    }
}
