import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;

/** Runs each line `ACTION NAME` of stdin, and prints `ok` or the exception. NAME is the topic and every id. Argument: bootstrap. */
public record Application(String bootstrap, String name) {
    static final Duration POLL = Duration.ofMillis(100);

    public static void main(String[] args) {
        for (var input = new Scanner(System.in); input.hasNext(); ) {
            String action = input.next();
            try {
                System.out.println(new Application(args[0], input.next()).run(action));
            } catch (Exception error) {
                var chain = new ArrayList<Throwable>();
                for (Throwable cause = error; cause != null; cause = cause.getCause()) chain.add(cause);
                System.out.println(chain.toString().replace('\n', ' '));
            }
        }
    }

    Map<String, Object> config(String... pairs) {
        var config = new HashMap<String, Object>(Map.of("bootstrap.servers", bootstrap, "client.id", name, "group.id", name,
            "key.serializer", StringSerializer.class, "value.serializer", StringSerializer.class,
            "key.deserializer", StringDeserializer.class, "value.deserializer", StringDeserializer.class));
        for (String pair : pairs) config.put(pair.split("=")[0], pair.split("=")[1]);
        return config;
    }

    KafkaConsumer<String, String> consumer(String pair) {
        return new KafkaConsumer<>(config(pair, "auto.offset.reset=earliest", "enable.auto.commit=false"));
    }

    @SuppressWarnings("removal")
    String run(String action) throws Exception {
        var partition = new TopicPartition(name, 0);
        switch (action) {
            case "produce" -> {
                try (var producer = new KafkaProducer<String, String>(config())) {
                    producer.send(new ProducerRecord<>(name, "a")).get();
                }
            }
            case "transact" -> {
                try (var producer = new KafkaProducer<String, String>(config("transactional.id=" + name))) {
                    producer.initTransactions();
                    producer.beginTransaction();
                    producer.send(new ProducerRecord<>(name, "a")).get();
                    producer.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(1)), new ConsumerGroupMetadata(name));
                    producer.commitTransaction();
                }
            }
            case "consume", "consume-848", "stay" -> {
                try (var consumer = consumer(action.equals("consume-848") ? "group.protocol=consumer" : "heartbeat.interval.ms=100")) {
                    consumer.subscribe(List.of(name));
                    while (consumer.poll(POLL).isEmpty() || action.equals("stay")) {}
                    consumer.commitSync();
                }
            }
            case "validate" -> {
                try (var consumer = consumer("group.protocol=classic")) {
                    consumer.assign(List.of(partition));
                    consumer.partitionsFor(name);
                    consumer.seek(partition, new OffsetAndMetadata(0, Optional.of(0), ""));
                    while (consumer.poll(POLL).isEmpty()) {}
                }
            }
            case "share" -> {
                try (var consumer = new KafkaShareConsumer<String, String>(config("max.poll.records=1"))) {
                    consumer.subscribe(List.of(name));
                    var results = new ArrayList<String>();
                    while (results.size() < 2) {
                        if (!consumer.poll(POLL).isEmpty()) {
                            consumer.commitSync().values().forEach(error -> results.add(error.map(Object::toString).orElse("ok")));
                        }
                    }
                    return String.join(", then ", results);
                }
            }
            case "administer" -> {
                try (var admin = Admin.create(config())) {
                    admin.createTopics(List.of(new NewTopic(name + "-new", 1, (short) 1))).all().get();
                    admin.deleteTopics(List.of(name)).all().get();
                }
            }
            default -> throw new IllegalArgumentException(action);
        }
        return "ok";
    }
}
