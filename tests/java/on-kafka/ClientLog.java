// Causes each line that our clients log. ClientLog.out has the log of a JVM with Apache Kafka.
import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;

public class ClientLog extends Checks implements ConsumerRebalanceListener {
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}

    static void consume(String protocol) throws Exception {
        try (var consumer = textConsumer("group.id", protocol, "group.protocol", protocol, "max.poll.records", 1,
            "max.poll.interval.ms", 5000, "enable.auto.commit", false)) {
            consumer.subscribe(List.of("logged"), new ClientLog());
            read(consumer, 1);
            consumer.commitSync();
            Thread.sleep(16_000);
            for (int i = 0; i < 60; i++) consumer.poll(Duration.ofMillis(100));
            consumer.seek(new TopicPartition("logged", 0), 100);
            read(consumer, 1);
            consumer.enforceRebalance();
        }
    }

    public static void main(String[] args) throws Exception {
        produce("logged", 3);
        consume("classic");
        consume("consumer");
        try (Admin admin = Admin.create(config()); var producer = textProducer("retries", 1, "linger.ms", 1000)) {
            var small = new NewTopic("small", 1, (short) 1).configs(Map.of("max.message.bytes", "200"));
            admin.createTopics(List.of(small)).all().get();
            Thread.sleep(1000);
            for (int i = 0; i < 2; i++) producer.send(new ProducerRecord<>("small", "x".repeat(100)));
            producer.flush();
            admin.deleteTopics(List.of("small")).all().get();
            Thread.sleep(1000);
            producer.send(new ProducerRecord<>("small", "v"));
        }
    }
}
