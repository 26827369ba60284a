import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.*;
import java.lang.invoke.*;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.metrics.*;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.LoggerFactory;

/**
 * The main class of a {@link JavaClient}'s process. It runs the program, and reports what that prints, polls, handles
 * and sends: one JSON array per line. Each report waits for a reply, so that a kill can come right after it.
 * Arguments: bootstrap, a topic to warm up with or "", the program's class, and the times of `handle` in microseconds as a JSON array.
 */
public final class Probe implements ConsumerInterceptor<Object, Object>, ProducerInterceptor<Object, Object>, MetricsReporter {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final OutputStream PARENT = new FileOutputStream(FileDescriptor.out);
    private static final AtomicInteger nextSend = new AtomicInteger();
    /** An acknowledgement has the same headers object as its record. */
    private static final Map<Headers, Integer> sends = Collections.synchronizedMap(new IdentityHashMap<>());
    private static String bootstrap;
    private static JsonNode processing;

    public static void main(String[] args) throws Throwable {
        bootstrap = args[0];
        processing = JSON.readTree(args[3]);
        System.setProperty("bootstrap.servers", bootstrap);
        if (!args[1].isEmpty()) warmUp(args[1]);
        // The log keeps the standard error that it finds at its start, so its lines are not reported.
        LoggerFactory.getLogger(Probe.class);
        System.setOut(reportedLines());
        System.setErr(reportedLines());
        report("ready");
        var main = MethodHandles.lookup().findStatic(Class.forName(args[2]), "main", MethodType.methodType(void.class, String[].class));
        main.invokeExact(new String[0]);
    }

    /** Loads the consumer's classes and the group coordinator before t = 0, in a group of its own. */
    private static void warmUp(String topic) {
        Map<String, Object> config = Map.of("bootstrap.servers", bootstrap, "group.id", "warm-up-" + UUID.randomUUID());
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (consumer.assignment().isEmpty()) consumer.poll(Duration.ofSeconds(1));
            consumer.poll(Duration.ofSeconds(1));
        }
    }

    private static PrintStream reportedLines() {
        var line = new ByteArrayOutputStream();
        return new PrintStream(new OutputStream() {
            @Override
            public void write(int next) {
                if (next != '\n') {
                    line.write(next);
                    return;
                }
                report("printed", line.toString(StandardCharsets.UTF_8));
                line.reset();
            }
        }, true, StandardCharsets.UTF_8);
    }

    private static synchronized void report(Object... event) {
        try {
            PARENT.write(JSON.writeValueAsBytes(event));
            PARENT.write('\n');
            if (System.in.read() < 0) throw new EOFException();
        } catch (IOException parentHasEnded) {
            Runtime.getRuntime().halt(1);
        }
    }

    /** What the supplied `props` have in place of localhost:9092. */
    static Map<String, String> settings() {
        return Map.of("bootstrap.servers", bootstrap, "interceptor.classes", "Probe", "metric.reporters", "Probe");
    }

    /** The supplied `handle`, with the line that it prints. */
    static void handle(ConsumerRecord<?, ?> record, String line) {
        Utils.sleep(processing.isEmpty() ? 1 : processing.get((int) (record.offset() % processing.size())).asLong() / 1000);
        System.out.println(line);
        report("handled", record.topic(), record.partition(), record.offset(), record.value());
    }

    @Override
    public ConsumerRecords<Object, Object> onConsume(ConsumerRecords<Object, Object> records) {
        for (var record : records) report("polled", record.value());
        return records;
    }

    @Override
    public ProducerRecord<Object, Object> onSend(ProducerRecord<Object, Object> record) {
        int id = nextSend.getAndIncrement();
        sends.put(record.headers(), id);
        report("sent", id, record.topic(), record.key(), record.value());
        return record;
    }

    @Override
    public void onAcknowledgement(RecordMetadata metadata, Exception error, Headers headers) {
        if (error == null) report("acknowledged", sends.get(headers), metadata.partition(), metadata.offset(), metadata.timestamp());
        else report("failed", sends.get(headers), error.getClass().getSimpleName(), error.getMessage());
    }

    /** A consumer adds this metric at a partition's first fetch response, even an empty one. */
    @Override
    public void metricChange(KafkaMetric metric) {
        if (metric.metricName().name().equals("records-lag")) report("fetched");
    }

    @Override public void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {}
    @Override public void init(List<KafkaMetric> metrics) {}
    @Override public void metricRemoval(KafkaMetric metric) {}
    @Override public void configure(Map<String, ?> config) {}
    @Override public void close() {}
}
