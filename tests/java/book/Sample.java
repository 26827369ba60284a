import java.io.PrintStream;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;

/**
 * The application around a Java sample of the book: the names that the samples use, and the scenarios that they run in.
 * Arguments: the subclass that has the sample, the scenario, and the broker's address.
 */
abstract class Sample {
    private static final String TOO_LARGE = "x".repeat(2 << 20);
    private static final String LAST_NUMBER = "3";
    private static final Duration INTERVAL = Duration.ofMillis(100);

    String address;
    volatile boolean running = true;
    final Duration timeout = Duration.ofMinutes(1);
    final String instance = "1";
    KafkaProducer<String, String> producer;
    KafkaConsumer<String, String> consumer;
    ProducerRecord<String, String> record, debit, credit;
    final List<ProducerRecord<String, String>> failedOrders = new Vector<>();

    /** Names this sample's topics, group and transactional id. */
    private final String name = getClass().getName();
    private Admin admin;

    abstract void run();

    void process(ConsumerRecord<String, String> order) {
        if (order.value().equals("bad")) throw new HandlerException();
        if (order.value().equals(LAST_NUMBER)) running = false;
    }

    ProducerRecord<String, String> paymentFor(ConsumerRecord<String, String> order) {
        return new ProducerRecord<>(name + ".out", "paid " + order.value());
    }

    private static class HandlerException extends RuntimeException {}

    public static void main(String[] args) throws Exception {
        Sample sample = (Sample) Class.forName(args[0]).getDeclaredConstructor().newInstance();
        sample.address = args[2];
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", sample.address))) {
            sample.admin = admin;
            switch (args[1]) {
                case "alone" -> sample.run();
                case "send" -> sample.send();
                case "consume" -> sample.consume();
                case "consume-and-throw" -> sample.consumeAndThrow();
                case "process" -> sample.processGoodAndBad();
                case "transfer" -> sample.transfer();
                case "transform" -> sample.transform();
                case "deserialize" -> sample.deserializeGoodAndBad();
                default -> throw new IllegalArgumentException(args[1]);
            }
        }
    }

    /** Sends a good record and one that is too large. */
    private void send() throws Exception {
        createTopic(name);
        for (var entry : List.of(Map.entry("good", "tea"), Map.entry("large", TOO_LARGE))) {
            producer = newProducer(Map.of());
            record = new ProducerRecord<>(name, entry.getKey(), entry.getValue());
            run();
        }
        System.out.println("failed " + failedOrders.stream().map(ProducerRecord::key).toList());
        System.out.println("stored " + readCommitted(name));
    }

    /** Runs a poll loop until the group billing has no lag on the topic orders, and then runs its shutdown hook. */
    private void consume() {
        Thread watcher = new Thread(() -> {
            try {
                while (hasLag("billing", "orders")) Thread.sleep(INTERVAL.toMillis());
            } catch (InterruptedException | ExecutionException e) {
                e.printStackTrace();
            }
            System.exit(0);
        });
        watcher.setDaemon(true);
        watcher.start();
        run();
    }

    /** The loop handles a record by printing it, so the output stream throws for the second one. */
    private void consumeAndThrow() {
        System.setOut(new PrintStream(System.out, true) {
            private int handled;

            @Override
            public PrintStream printf(String format, Object... args) {
                if (++handled == 2) throw new HandlerException();
                return super.printf(format, args);
            }
        });
        try {
            consume();
        } catch (HandlerException expected) {
            System.out.println("threw");
        }
    }

    /** One poll of good records, and one with a record whose handler throws. */
    private void processGoodAndBad() throws Exception {
        createTopic(name);
        consumer = newConsumer(Map.of("group.id", name));
        consumer.subscribe(List.of(name));
        for (var values : List.of(List.of("a", "b"), List.of("bad", "c"))) {
            writeBatch(name, values);
            try {
                run();
            } catch (HandlerException expected) {
                System.out.println("threw");
            }
            System.out.println("committed " + committed(name).get(new TopicPartition(name, 0)));
        }
        consumer.close();
    }

    /** A consumer with default settings reads three records. Its deserializer throws for the second. */
    private void deserializeGoodAndBad() throws Exception {
        // The sample subscribes to this topic itself.
        TopicPartition partition = new TopicPartition("payments", 0);
        createTopic(partition.topic());
        writeBatch(partition.topic(), List.of("1", "bad", LAST_NUMBER));
        admin.alterConsumerGroupOffsets(name, Map.of(partition, new OffsetAndMetadata(0))).all().get();
        Deserializer<String> numbers = (topic, bytes) -> Integer.valueOf(new String(bytes)).toString();
        consumer = new KafkaConsumer<>(Map.of("bootstrap.servers", address, "group.id", name), numbers, numbers);
        run();
        System.out.println("committed " + committed(name).get(partition));
        consumer.close();
    }

    /** A transfer whose credit is too large, and then a good one. */
    private void transfer() throws Exception {
        createTopic(name);
        for (String value : List.of(TOO_LARGE, "credit")) {
            debit = new ProducerRecord<>(name, "debit");
            credit = new ProducerRecord<>(name, value);
            run();
        }
        System.out.println("stored " + readCommitted(name));
    }

    private void transform() throws Exception {
        createTopic(name);
        createTopic(name + ".out");
        writeBatch(name, List.of("a", "b"));
        consumer = newConsumer(Map.of("group.id", name));
        consumer.subscribe(List.of(name));
        producer = newProducer(Map.of("transactional.id", name));
        producer.initTransactions();
        run();
        producer.close();
        System.out.println("stored " + readCommitted(name + ".out"));
        System.out.println("committed " + committed(name).get(new TopicPartition(name, 0)));
        consumer.close();
    }

    private KafkaProducer<String, String> newProducer(Map<String, Object> more) {
        Map<String, Object> config = new HashMap<>(more);
        config.put("bootstrap.servers", address);
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    private KafkaConsumer<String, String> newConsumer(Map<String, Object> more) {
        Map<String, Object> config = new HashMap<>(more);
        config.putAll(Map.of("bootstrap.servers", address, "auto.offset.reset", "earliest", "enable.auto.commit", false));
        return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    }

    private void createTopic(String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
    }

    /** One batch, so that one poll returns all of it. */
    private void writeBatch(String topic, List<String> values) {
        try (var writer = newProducer(Map.of("linger.ms", 60_000))) {
            for (String value : values) writer.send(new ProducerRecord<>(topic, value));
        }
    }

    private List<String> readCommitted(String topic) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        long end = endOffset(partition);
        List<String> values = new ArrayList<>();
        try (var reader = newConsumer(Map.of("isolation.level", "read_committed", "fetch.max.wait.ms", 50))) {
            reader.assign(List.of(partition));
            while (reader.position(partition) < end) reader.poll(INTERVAL).forEach(read -> values.add(read.value()));
        }
        return values;
    }

    private long endOffset(TopicPartition partition) throws InterruptedException, ExecutionException {
        return admin.listOffsets(Map.of(partition, OffsetSpec.latest())).partitionResult(partition).get().offset();
    }

    /** Waits for offsets that are in a transaction. */
    private Map<TopicPartition, Long> committed(String group) throws InterruptedException, ExecutionException {
        var options = new ListConsumerGroupOffsetsOptions().requireStable(true);
        Map<TopicPartition, Long> offsets = new HashMap<>();
        admin.listConsumerGroupOffsets(group, options).partitionsToOffsetAndMetadata().get()
            .forEach((partition, offset) -> offsets.put(partition, offset.offset()));
        return offsets;
    }

    private boolean hasLag(String group, String topic) throws InterruptedException, ExecutionException {
        var offsets = committed(group);
        for (var info : admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions()) {
            TopicPartition partition = new TopicPartition(topic, info.partition());
            if (offsets.getOrDefault(partition, 0L) < endOffset(partition)) return true;
        }
        return false;
    }
}
