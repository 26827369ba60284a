// A share consumer's acknowledgements and redelivery.
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.common.config.ConfigResource;

public class Sharing extends Checks {
    public static void main(String[] args) throws Exception {
        try (Admin admin = Admin.create(config());
            var producer = new KafkaProducer<>(config("linger.ms", 10_000), new StringSerializer(),
                new StringSerializer())) {
            var earliest = new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"),
                AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, "sharing"),
                List.of(earliest))).all().get();
            for (String value : List.of("accept", "release", "reject")) {
                producer.send(new ProducerRecord<>("sharing", value));
            }
        }
        fails(() -> new KafkaShareConsumer<>(config("group.id", "sharing", "enable.auto.commit", false),
            new StringDeserializer(), new StringDeserializer()));
        Map<String, Object> config = config("group.id", "sharing", "share.acknowledgement.mode", "explicit");
        try (ShareConsumer<String, String> consumer =
            new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            fails(() -> consumer.poll(Duration.ZERO));
            consumer.subscribe(List.of("sharing"));
            Set<Long> confirmed = new TreeSet<>();
            consumer.setAcknowledgementCommitCallback((offsets, e) -> offsets.values().forEach(confirmed::addAll));
            for (int deliveries = 0; deliveries < 4; ) {
                ConsumerRecords<String, String> records = consumer.poll(Duration.ofMillis(200));
                if (records.isEmpty()) continue;
                print(records.nextOffsets());
                fails(() -> consumer.poll(Duration.ZERO));
                for (ConsumerRecord<String, String> record : records) {
                    AcknowledgeType type = ++deliveries > 3 ? AcknowledgeType.ACCEPT
                        : AcknowledgeType.valueOf(record.value().toUpperCase());
                    print(record.offset() + " " + record.deliveryCount() + " " + type);
                    consumer.acknowledge(record, type);
                }
                consumer.commitSync().forEach((partition, failure) ->
                    print(partition.topicPartition() + " " + failure));
            }
            consumer.commitAsync();
            consumer.wakeup();
            fails(() -> consumer.poll(Duration.ofSeconds(30)));
            print(consumer.subscription() + " " + confirmed);
        }
    }
}
