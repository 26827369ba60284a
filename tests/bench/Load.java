import java.io.*;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.atomic.*;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;

/**
 * The producer and consumer of the benchmarks, the same for every broker. Its argument is the bootstrap list. It reads one
 * command a line and prints one JSON object for each, so that the client stays warm too.
 *
 * <pre>
 * use BYTES PARTITIONS REPLICAS [KEY=VALUE...]   the record size, the topic's shape and the producer's settings
 * reset [ID:ID...]                               replaces the topic with an empty one, optionally on these brokers
 * produce COUNT | fetch COUNT                    as fast as possible; fetch starts over at the end of the topic
 * paced PER_SECOND COUNT                         at a fixed rate; latencies count from when a record was due
 * copy PORT COUNT                                sends the floor program requests of the size that the producer sent last
 * </pre>
 */
public class Load {
    static final int IN_FLIGHT = 5;
    static String bootstrap, topic;
    static int partitions, topics;
    static short replicas;
    static byte[][] values;
    static Map<String, Object> settings;
    static Admin admin;
    static KafkaProducer<byte[], byte[]> producer;

    public static void main(String[] args) throws Exception {
        bootstrap = args[0];
        admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
        System.out.println("{}");
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null;) System.out.println(handle(line.split(" ")));
        if (producer != null) producer.close();
        admin.close();
    }

    static String handle(String[] words) throws Exception {
        if (words[0].equals("use")) return use(words);
        if (words[0].equals("reset")) return reset(words.length > 1 ? words[1] : null);
        int count = Integer.parseInt(words[words.length - 1]);
        long started = System.nanoTime();
        long[] latencies = {0};
        switch (words[0]) {
            case "produce" -> produce(count, 0);
            case "paced" -> latencies = produce(count, 1_000_000_000L / Integer.parseInt(words[1]));
            case "fetch" -> count = fetch(count);
            case "copy" -> copy(Integer.parseInt(words[1]), count);
            default -> throw new IllegalArgumentException("unknown command " + words[0]);
        }
        double seconds = (System.nanoTime() - started) / 1e9;
        Arrays.sort(latencies);
        int last = latencies.length - 1;
        return String.format(Locale.ROOT, "{\"count\": %d, \"perSecond\": %f, \"p50Ms\": %f, \"p99Ms\": %f, \"maxMs\": %f}", count,
            count / seconds, latencies[last / 2] / 1e6, latencies[(int) (last * 0.99)] / 1e6, latencies[last] / 1e6);
    }

    static String use(String[] words) {
        values = texts(Integer.parseInt(words[1]));
        partitions = Integer.parseInt(words[2]);
        replicas = Short.parseShort(words[3]);
        settings = new HashMap<>(Map.of("bootstrap.servers", bootstrap));
        for (String setting : Arrays.copyOfRange(words, 4, words.length)) settings.put(setting.split("=")[0], setting.split("=")[1]);
        return "{}";
    }

    static String reset(String brokers) throws Exception {
        if (producer != null) producer.close();
        if (topic != null) admin.deleteTopics(List.of(topic)).all().get();
        topic = "load-" + topics++;
        var wanted = brokers == null ? new NewTopic(topic, partitions, replicas)
            : new NewTopic(topic, Map.of(0, Arrays.stream(brokers.split(":")).map(Integer::valueOf).toList()));
        admin.createTopics(List.of(wanted)).all().get();
        // The brokers delete the old files and create the new ones outside the measured time.
        Thread.sleep(500);
        producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        for (int partition = 0; partition < partitions; partition++) producer.send(new ProducerRecord<>(topic, partition, null, values[0])).get();
        return "{}";
    }

    /** Returns each record's latency in nanoseconds. */
    static long[] produce(int count, long intervalNanos) throws Exception {
        long[] latencies = new long[count];
        var failure = new AtomicReference<Exception>();
        long started = System.nanoTime();
        for (int i = 0; i < count; i++) {
            int index = i;
            long due = started + i * intervalNanos;
            if (intervalNanos > 0) LockSupport.parkNanos(due - System.nanoTime());
            producer.send(new ProducerRecord<>(topic, values[i % values.length]), (metadata, error) -> {
                if (error != null) failure.set(error);
                if (intervalNanos > 0) latencies[index] = System.nanoTime() - due;
            });
        }
        producer.flush();
        if (failure.get() != null) throw failure.get();
        return intervalNanos > 0 ? latencies : new long[] {0};
    }

    static int fetch(int wanted) {
        int count = 0;
        Map<String, Object> config = Map.of("bootstrap.servers", bootstrap, "max.poll.records", 5000, "fetch.max.wait.ms", 10);
        try (var consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            List<TopicPartition> all = new ArrayList<>();
            for (int partition = 0; partition < partitions; partition++) all.add(new TopicPartition(topic, partition));
            consumer.assign(all);
            long stored = consumer.endOffsets(all).values().stream().mapToLong(Long::longValue).sum();
            while (count < wanted) {
                consumer.seekToBeginning(all);
                for (long end = count + stored; count < end;) count += consumer.poll(Duration.ofMillis(200)).count();
            }
        }
        return count;
    }

    static void copy(int port, int count) throws Exception {
        int size = (int) metric("request-size-avg");
        int requests = (int) Math.ceil(count * metric("outgoing-byte-total") / metric("record-send-total") / size);
        byte[] frame = ByteBuffer.allocate(4 + size).putInt(size).array();
        try (var socket = new Socket("127.0.0.1", port)) {
            socket.setTcpNoDelay(true);
            for (int i = 0; i < requests + IN_FLIGHT; i++) {
                if (i >= IN_FLIGHT && socket.getInputStream().read() < 0) throw new EOFException();
                if (i < requests) socket.getOutputStream().write(frame);
            }
        }
    }

    static double metric(String name) {
        return producer.metrics().entrySet().stream()
            .filter(entry -> entry.getKey().group().equals("producer-metrics") && entry.getKey().name().equals(name))
            .mapToDouble(entry -> (Double) entry.getValue().metricValue()).findAny().orElseThrow();
    }

    /** Values of this size, made of words and numbers, which compress to about a third. */
    static byte[][] texts(int size) {
        Random random = new Random(1);
        String[] words = random.ints(2000, 3, 10).mapToObj(n -> random.ints(n, 'a', 'z' + 1)
            .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append).toString()).toArray(String[]::new);
        byte[][] values = new byte[Math.max(1, Math.min(1024, (4 << 20) / size))][];
        for (int i = 0; i < values.length; i++) {
            StringBuilder text = new StringBuilder();
            while (text.length() < size) text.append(words[(int) (words.length * Math.pow(random.nextDouble(), 2))]).append(random.nextInt(4) == 0 ? "=" + random.nextInt(1000) : "").append(' ');
            values[i] = text.substring(0, size).getBytes();
        }
        return values;
    }
}
