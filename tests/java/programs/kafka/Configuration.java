// What the constructors throw, the defaults, and the classes that need no broker.
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.*;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.MDC;

public class Configuration extends Checks {
    static void producer(Object... pairs) {
        fails(() -> new KafkaProducer<>(config(pairs), new StringSerializer(), new StringSerializer()).close());
    }
    static void consumer(Object... pairs) {
        fails(() -> new KafkaConsumer<>(config(pairs), new StringDeserializer(), new StringDeserializer()).close());
    }
    static <T> void roundTrip(Serializer<T> serializer, Deserializer<T> deserializer, T value) {
        byte[] bytes = serializer.serialize("t", value);
        print(Arrays.toString(bytes) + " " + deserializer.deserialize("t", bytes) + " "
            + deserializer.deserialize("t", null));
        fails(() -> deserializer.deserialize("t", new byte[] {65, 66, 67}));
    }

    static class NotPublic extends StringSerializer { public NotPublic() {} }
    public static class HiddenConstructor extends StringSerializer { HiddenConstructor() {} }
    public static class WithParameter extends StringSerializer { public WithParameter(int unused) {} }
    public static class Throwing extends StringSerializer { public Throwing() { throw new IllegalStateException(); } }

    public static void main(String[] args) {
        for (Class<?> type : List.of(NotPublic.class, HiddenConstructor.class, WithParameter.class, Throwing.class)) {
            try {
                new KafkaProducer<>(config("key.serializer", type, "value.serializer", type));
            } catch (KafkaException e) {
                Throwable root = e.getCause().getCause();
                row(e, e.getCause(), root instanceof ReflectiveOperationException, root.getClass(), root.getCause());
            }
        }
        for (var definition : List.of(ProducerConfig.configDef(), ConsumerConfig.configDef(),
            AdminClientConfig.configDef())) {
            Map<String, List<String>> byType = new TreeMap<>();
            new TreeMap<>(definition.defaultValues()).forEach((key, value) -> {
                String type = value == null ? "null" : value instanceof List ? "List"
                    : value.getClass().getSimpleName();
                if (!key.endsWith(".class")) {
                    byType.computeIfAbsent(type, t -> new ArrayList<>()).add(key + "=" + value);
                }
            });
            byType.forEach((type, keys) -> print(type + " " + keys));
        }
        fails(() -> new KafkaProducer<String, String>(config()));
        fails(() -> new KafkaConsumer<String, String>(config("key.deserializer", StringDeserializer.class)));
        fails(() -> new KafkaProducer<>(new Properties(), new StringSerializer(), new StringSerializer()));
        fails(() -> new KafkaProducer<>(config("key.serializer", "Missing", "value.serializer",
            StringSerializer.class)));
        fails(() -> new KafkaProducer<>(config("key.serializer", StringDeserializer.class.getName(),
            "value.serializer", StringSerializer.class)));
        fails(() -> Admin.create(new Properties()));
        fails(() -> Admin.create(config("bootstrap.servers", "localhost:port")));
        producer("acks", 1);
        producer("metric.reporters", "Missing");
        consumer("group.id", "configuration", "partition.assignment.strategy", "Missing");
        producer(SaslConfigs.SASL_MECHANISM, "PLAIN", SslConfigs.SSL_KEYSTORE_TYPE_CONFIG, 1);
        fails(() -> { throw new InvalidRecordException("no key", new NullPointerException()); });
        producer("acks", "2");
        producer("batch.size", 1L);
        producer("linger.ms", 1, "buffer.memory", 1_000_000L, "no.such.key", "x");
        producer("linger.ms", "soon");
        producer("enable.idempotence", true, "acks", "1");
        producer("enable.idempotence", 1);
        producer("delivery.timeout.ms", 10);
        producer("bootstrap.servers", "localhost");
        producer("interceptor.classes", "Missing");
        producer("interceptor.classes", StringSerializer.class);
        producer("partitioner.class", "Missing");
        consumer("auto.offset.reset", "smallest");
        consumer("enable.auto.commit", true);
        consumer("group.id", "");
        consumer("group.id", "configuration", "partition.assignment.strategy",
            List.of(StickyAssignor.class, RangeAssignor.class.getName()));
        consumer("group.id", "configuration", "group.protocol", "consumer", "session.timeout.ms", 10_000);

        roundTrip(new ShortSerializer(), new ShortDeserializer(), (short) -2);
        row(Serdes.String().getClass(), Serdes.String().serializer().getClass());
        show(() -> { MDC.put("k", "v"); MDC.clear(); MDC.put(null, "v"); return null; });
        roundTrip(Serdes.Integer().serializer(), Serdes.Integer().deserializer(), 0x80010203);
        roundTrip(Serdes.Long().serializer(), Serdes.Long().deserializer(), -5_000_000_000L);
        roundTrip(new FloatSerializer(), new FloatDeserializer(), 1.5f);
        roundTrip(new DoubleSerializer(), new DoubleDeserializer(), -0.1);
        roundTrip(new BooleanSerializer(), new BooleanDeserializer(), true);
        roundTrip(new UUIDSerializer(), new UUIDDeserializer(), new UUID(1, 2));
        roundTrip(new BytesSerializer(), new BytesDeserializer(),
            new org.apache.kafka.common.utils.Bytes(new byte[] {65, 0, -1, 92}));
        for (String key : List.of("", "a", "ab", "abc", "abcd", "order-\u4e2d")) {
            print(Utils.murmur2(new StringSerializer().serialize("t", key)));
        }
        ProducerRecord<String, Integer> record = new ProducerRecord<>("t", 1, 5L, "k", 7);
        record.headers().add("a", new byte[] {1}).add("b", null).add("a", new byte[] {2});
        print(record + " " + record.hashCode() + " " + record.headers().lastHeader("a") + " "
            + record.headers().remove("a"));
        fails(() -> new ProducerRecord<>("t", -1, "k", "v"));
        fails(() -> new OffsetAndMetadata(-1));
        print(new TopicPartition("t", 3).hashCode() + " " + new OffsetAndMetadata(3, "m").hashCode() + " "
            + new Node(1, "h", 2).hashCode());
        print(new ConsumerRecord<>("t", 0, 4, "k", "v") + " " + new Uuid(1, -2) + " "
            + new NewTopic("t", 3, (short) 1));
    }
}
