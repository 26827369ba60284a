// Group members: listeners, commits and their callbacks, and an interceptor.
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.serialization.*;

public class Groups extends Checks {
    public static class Auditor implements ConsumerInterceptor<String, String> {
        public void configure(Map<String, ?> configs) { print("configure " + configs.get("client.id")); }
        public ConsumerRecords<String, String> onConsume(ConsumerRecords<String, String> records) {
            print("onConsume " + records.count());
            return records;
        }
        public void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {
            if (!offsets.isEmpty()) print("onCommit " + offsets);
        }
        public void close() { print("interceptor closed"); }
    }
    static KafkaConsumer<String, String> member(String group, Object... pairs) {
        Map<String, Object> config =
            config("group.id", group, "auto.offset.reset", "earliest", "enable.auto.commit", false);
        config.putAll(config(pairs));
        return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    }
    static ConsumerRebalanceListener listener(Runnable onAssigned, Runnable onRevoked) {
        return new ConsumerRebalanceListener() {
            public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
                print("assigned " + partitions); onAssigned.run();
            }
            public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
                print("revoked " + partitions); onRevoked.run();
            }
        };
    }

    public static void main(String[] args) throws Exception {
        TopicPartition partition = new TopicPartition("groups", 0), other = new TopicPartition("groups-other", 0);
        try (var producer = new KafkaProducer<>(config("linger.ms", 10_000), new StringSerializer(),
            new StringSerializer())) {
            for (int i = 0; i < 4; i++) producer.send(new ProducerRecord<>("groups", "v" + i));
            producer.send(new ProducerRecord<>("groups-other", "v"));
        }
        for (String protocol : List.of("classic", "consumer")) {
            try (var consumer = member("groups-" + protocol, "group.protocol", protocol)) {
                consumer.subscribe(List.of("groups"),
                    listener(() -> consumer.seek(partition, 1), consumer::commitSync));
                print(read(consumer, 3).get(0).value() + " " + consumer.subscription() + " "
                    + consumer.groupMetadata().groupId());
                print(consumer.committed(Set.of(partition)));
                consumer.commitAsync((offsets, e) -> print(Thread.currentThread().getName() + " " + offsets + " " + e));
                consumer.commitSync(Map.of(partition, new OffsetAndMetadata(2, "note")), Duration.ofSeconds(30));
                print(consumer.committed(Set.of(partition, other)));
            }
            for (boolean isAutomatic : List.of(false, true)) {
                try (var consumer =
                    member("groups-closing", "group.protocol", protocol, "enable.auto.commit", isAutomatic)) {
                    consumer.assign(List.of(other));
                    consumer.commitSync(Map.of(other, new OffsetAndMetadata(0)));
                    consumer.commitAsync(Map.of(other, new OffsetAndMetadata(1)),
                        (offsets, e) -> row("during close", protocol, isAutomatic));
                }
            }
        }
        try (var consumer = member("groups-classic", "enable.auto.commit", true, "auto.commit.interval.ms", 600_000,
            "interceptor.classes", List.of(Auditor.class))) {
            print(consumer.committed(Set.of(partition)));
            consumer.subscribe(java.util.regex.Pattern.compile("GROUPS-O.*", java.util.regex.Pattern.CASE_INSENSITIVE));
            print(read(consumer, 1).get(0).topic() + " " + consumer.subscription());
            fails(() -> consumer.assign(List.of(partition)));
        }
        try (var consumer = member("groups-failing")) {
            int[] calls = {0};
            consumer.subscribe(List.of("groups"),
                listener(() -> { if (++calls[0] == 1) throw new IllegalStateException("in the listener"); }, () -> {}));
            fails(() -> read(consumer, 1));
            print(read(consumer, 4).size());
            consumer.wakeup();
            fails(consumer::commitSync);
            consumer.commitAsync((offsets, e) -> { throw new IllegalStateException("in the callback"); });
            fails(() -> read(consumer, 1));
            consumer.unsubscribe();
            print(consumer.assignment());
        }
    }
}
