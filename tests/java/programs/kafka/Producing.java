// Callbacks, futures, plugins and failures of a producer.
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.serialization.*;

public class Producing extends Checks {
    public static class Tagger implements ProducerInterceptor<String, String> {
        public void configure(Map<String, ?> configs) {
            print("configure " + configs.get("client.id") + " " + configs.get("tag"));
        }
        public ProducerRecord<String, String> onSend(ProducerRecord<String, String> record) {
            if (record.value().equals("bad")) throw new IllegalStateException("only logged");
            return new ProducerRecord<>(record.topic(), record.key(), record.value() + "!");
        }
        public void onAcknowledgement(RecordMetadata metadata, Exception e) {
            print("acknowledged " + metadata + " " + e);
        }
        public void close() { print("interceptor closed"); }
    }
    public static class ByValueLength implements Partitioner {
        public void configure(Map<String, ?> configs) {}
        public int partition(String topic, Object key, byte[] keyBytes, Object value, byte[] valueBytes,
            Cluster cluster) {
            if (value.equals("a!")) print(cluster.toString().replace(cluster.nodes().get(0).toString(), "NODE")
                .replaceAll("(id|leader) = [^,]{1,22},|\\[\\d\\]", ""));
            return key == null ? valueBytes.length % cluster.partitionCountForTopic(topic)
                : Integer.parseInt((String) key);
        }
        public void close() { print("partitioner closed"); }
    }
    static <V> KafkaProducer<String, V> producer(Object... pairs) {
        Properties properties = new Properties();
        properties.put(ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG, StringSerializer.class.getName());
        properties.put(ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG, StringSerializer.class);
        properties.putAll(config(pairs));
        return new KafkaProducer<>(properties);
    }

    public static void main(String[] args) throws Exception {
        try (Admin admin = Admin.create(config())) {
            admin.createTopics(List.of(new NewTopic("producing", 3, (short) 1),
                new NewTopic("producing-small", 1, (short) 1)
                .configs(Map.of("max.message.bytes", "100")))).all().get();
        }
        Callback report = (metadata, e) -> print(Thread.currentThread().getName() + ": " + metadata + " " + e);
        KafkaProducer<String, Object> plain = producer("max.request.size", 1000, "max.block.ms", 3000);
        for (String key : List.of("a", "b", "c", "d")) {
            plain.send(new ProducerRecord<>("producing", key, "v"), report).get();
        }
        RecordMetadata sent =
            plain.send(new ProducerRecord<>("producing", 1, 1234L, null, "value")).get(30, TimeUnit.SECONDS);
        print(sent + " " + sent.timestamp() + " " + sent.serializedKeySize() + " " + sent.serializedValueSize());
        plain.partitionsFor("producing").forEach(info -> print(info.partition() + " " + info.replicas().length));
        fails(() -> plain.send(new ProducerRecord<>("producing", "x".repeat(2000)), report).get());
        fails(() -> plain.send(new ProducerRecord<>("producing-small", "x".repeat(200)), report).get());
        fails(() -> plain.send(new ProducerRecord<>("producing", 7, "k", "v"), report).get());
        fails(() -> plain.send(new ProducerRecord<>("no spaces", "v"), report).get());
        try { plain.send(new ProducerRecord<>("producing", 42)); } catch (KafkaException e) { print(e); }
        ProducerRecord<String, Object> record = new ProducerRecord<>("producing", 0, "k", "v");
        plain.send(record, (metadata, e) ->
            { fails(plain::flush); throw new IllegalStateException("only logged"); }).get();
        fails(() -> record.headers().add("late", null));
        fails(plain::initTransactions);
        plain.close();
        fails(() -> plain.send(record));

        try (Producer<String, String> lingering = producer("linger.ms", 60_000, "client.id", "lingering")) {
            Future<RecordMetadata> first = lingering.send(new ProducerRecord<>("producing", 2, null, "1"), report);
            lingering.send(new ProducerRecord<>("producing", 2, null, "2"), (metadata, e) ->
                print(metadata + " " + first.isDone()));
            fails(() -> first.get(20, TimeUnit.MILLISECONDS));
            lingering.flush();
            print("flushed " + first.isDone());
            lingering.send(new ProducerRecord<>("producing", 2, null, "3"), report);
        }
        // The first batch cannot leave the buffer, because its partition does not exist.
        var full = producer("partitioner.class", ByValueLength.class, "buffer.memory", 20_000, "max.block.ms", 2000);
        full.send(new ProducerRecord<>("producing", "9", "v"));
        full.send(new ProducerRecord<>("producing", "1", "v"), (metadata, e) -> print(metadata + " " + e.getClass()));
        full.close(Duration.ZERO);
        try (Producer<String, String> custom = producer("interceptor.classes", Tagger.class.getName(), "tag", 7,
            "partitioner.class", ByValueLength.class)) {
            for (String value : List.of("a", "bad", "abcd")) {
                custom.send(new ProducerRecord<>("producing", value)).get();
            }
            fails(() -> custom.send(new ProducerRecord<>("producing", "-1", "v")));
        }
        try (Producer<String, String> lost =
            producer("partitioner.class", ByValueLength.class, "delivery.timeout.ms", 1500,
            "request.timeout.ms", 1000)) {
            lost.send(new ProducerRecord<>("producing", "9", "v"), (metadata, e) ->
                print(metadata + " " + e.getMessage().split(":")[0]));
        }
        try (Producer<String, String> roundRobin =
            producer("partitioner.class", RoundRobinPartitioner.class.getName())) {
            for (int i = 0; i < 4; i++) print(roundRobin.send(new ProducerRecord<>("producing", "k", "v")).get());
        }
    }
}
