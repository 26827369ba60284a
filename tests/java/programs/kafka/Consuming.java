// A consumer without a group: positions, pause, wakeup, and a deserializer that throws.
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.common.errors.RecordDeserializationException;

public class Consuming extends Checks {
    static KafkaConsumer<String, String> consumer(Object... pairs) {
        return new KafkaConsumer<>(config(pairs), new StringDeserializer(), new StringDeserializer());
    }

    public static void main(String[] args) throws Exception {
        TopicPartition first = new TopicPartition("consuming", 0), second = new TopicPartition("consuming", 1);
        TopicPartition appended = new TopicPartition("consuming-append-time", 0);
        try (Admin admin = Admin.create(config()); var producer =
            new KafkaProducer<>(config(), new StringSerializer(), new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic("consuming", 2, (short) 1).configs(Map.of("retention.ms", "-1")),
                new NewTopic(appended.topic(), 1, (short) 1)
                .configs(Map.of("message.timestamp.type", "LogAppendTime")))).all().get();
            producer.send(new ProducerRecord<>(appended.topic(), "v")).get();
            for (int i = 0; i < 8; i++) {
                var record = new ProducerRecord<>("consuming", i % 2, 1000L * i, i < 2 ? null : "k" + i, i == 4 ? "bad"
                    : "v" + i);
                if (i == 0) record.headers().add("h", new byte[] {1, 2});
                producer.send(record).get();
            }
        }
        KafkaConsumer<String, String> consumer = consumer("auto.offset.reset", "earliest", "max.poll.records", 2);
        fails(() -> consumer.poll(Duration.ZERO));
        fails(() -> consumer.subscribe(List.of("consuming")));
        fails(() -> consumer.seek(first, 0));
        fails(() -> consumer.pause(List.of(first)));
        print(consumer.partitionsFor("consuming").size() + " " + consumer.listTopics().get("consuming").size());
        fails(() -> consumer.partitionsFor("no spaces"));
        consumer.assign(List.of(first, second));
        consumer.pause(List.of(second));
        print(consumer.assignment() + " " + consumer.paused() + " " + consumer.subscription());
        read(consumer, 2).forEach(Consuming::print);
        consumer.pause(List.of(first));
        print(consumer.poll(Duration.ofMillis(200)).isEmpty() + " " + consumer.position(first));
        consumer.resume(List.of(first));
        ConsumerRecords<String, String> buffered = consumer.poll(Duration.ofSeconds(30));
        print(buffered.count() + " " + buffered.partitions() + " " + buffered.records(first).get(0).value() + " "
            + buffered.nextOffsets());
        print(consumer.beginningOffsets(List.of(first, second)) + " "
            + consumer.endOffsets(List.of(second, first), Duration.ofSeconds(30)));
        print(consumer.offsetsForTimes(Map.of(first, 1500L, second, 9000L)));
        consumer.seekToBeginning(List.of());
        consumer.seekToEnd(List.of(second));
        print(consumer.position(first) + " " + consumer.position(second));
        consumer.assign(List.of(appended));
        print(read(consumer, 1).get(0).timestampType());

        consumer.wakeup();
        fails(() -> consumer.poll(Duration.ofSeconds(30)));
        Thread.currentThread().interrupt();
        fails(() -> consumer.poll(Duration.ofSeconds(30)));
        print(Thread.interrupted());
        Thread poller = new Thread(() -> fails(() -> consumer.poll(Duration.ofSeconds(60))));
        poller.start();
        Thread.sleep(1500);
        try { consumer.assignment(); }
        catch (ConcurrentModificationException e) { print(e.getMessage().replaceAll("\\d+", "N")); }
        consumer.wakeup();
        poller.join();
        consumer.assign(List.of(new TopicPartition("consuming", 9)));
        fails(() -> consumer.position(new TopicPartition("consuming", 9), Duration.ofMillis(50)));
        consumer.close();
        consumer.close();
        fails(consumer::assignment);

        try (var strict = consumer("auto.offset.reset", "none", "allow.auto.create.topics", false)) {
            print(strict.partitionsFor("consuming-missing"));
            strict.assign(List.of(first, second));
            fails(() -> read(strict, 1));
            strict.assign(List.of(first));
            strict.seek(first, 99);
            try { read(strict, 1); } catch (OffsetOutOfRangeException e) { print(e.offsetOutOfRangePartitions()); }
        }
        Deserializer<String> picky = (topic, data) -> {
            print("deserialize " + new String(data));
            if (new String(data).equals("bad")) throw new IllegalArgumentException("not a value");
            return new String(data);
        };
        try (var skipping = new KafkaConsumer<>(config("auto.offset.reset", "earliest"), new StringDeserializer(),
            picky)) {
            skipping.assign(List.of(first));
            print(read(skipping, 1).size() + " " + skipping.position(first));
            fails(() -> skipping.poll(Duration.ZERO));
            try {
                skipping.poll(Duration.ZERO);
            } catch (RecordDeserializationException e) {
                print(e.origin() + " " + e.offset() + " " + e.valueBuffer().remaining() + " "
                    + skipping.position(first));
                skipping.seek(e.topicPartition(), e.offset() + 1);
            }
            print(read(skipping, 1).get(0).offset());
        }
    }
}
