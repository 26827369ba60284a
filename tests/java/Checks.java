// What the programs in programs/jdk and programs/kafka share. They extend this class.
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;

public class Checks {
    interface Case { Object run() throws Exception; }
    interface Action { void run() throws Exception; }

    static void print(Object line) { System.out.println(line); }
    static void row(Object... values) { print(Arrays.deepToString(values)); }
    /** Prints the result or the exception of each. */
    static void show(Case... cases) {
        for (Case one : cases) {
            try { row(one.run()); } catch (Exception e) { print(e); }
        }
    }
    static void fails(Action action) {
        try { action.run(); print("no exception"); }
        catch (ExecutionException e) { print("future: " + e.getCause()); }
        catch (Exception e) { print(e.getCause() == null ? e : e + " <- " + e.getCause()); }
    }

    static Map<String, Object> config(Object... pairs) {
        Map<String, Object> config = new HashMap<>();
        config.put("bootstrap.servers", System.getProperty("bootstrap.servers", "localhost:9092"));
        for (int i = 0; i < pairs.length; i += 2) config.put((String) pairs[i], pairs[i + 1]);
        return config;
    }
    /** The broker applies a change shortly after the controller has confirmed it. */
    static void until(Callable<Boolean> condition) throws Exception { while (!condition.call()) Thread.sleep(20); }
    static Producer<String, String> textProducer(Object... pairs) {
        return new KafkaProducer<>(config(pairs), new StringSerializer(), new StringSerializer());
    }
    static Consumer<String, String> textConsumer(Object... pairs) {
        Map<String, Object> config = config(pairs);
        config.putIfAbsent("auto.offset.reset", "earliest");
        return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    }
    static void produce(String topic, int count) {
        try (var producer = textProducer()) {
            for (int i = 0; i < count; i++) producer.send(new ProducerRecord<>(topic, "v" + i));
        }
    }
    static <V> List<ConsumerRecord<String, V>> read(Consumer<String, V> consumer, int count) {
        List<ConsumerRecord<String, V>> records = new ArrayList<>();
        while (records.size() < count) consumer.poll(Duration.ofMillis(100)).forEach(records::add);
        return records;
    }
}
