import java.time.Duration;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A group member (see README.md). Arguments: bootstrap, topic, group, protocol. */
public class Member {
    public static void main(String[] args) {
        var config = new HashMap<String, Object>(
            Map.of("bootstrap.servers", args[0], "group.id", args[2], "auto.offset.reset", "earliest"));
        if (args[3].equals("consumer")) config.put("group.protocol", "consumer");
        var closed = new CompletableFuture<Void>();
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                consumer.wakeup();
                closed.join();
            }));
            consumer.subscribe(List.of(args[1]));
            while (true) consumer.poll(Duration.ofSeconds(1)).forEach(record -> System.out.println(record.value()));
        } catch (WakeupException expected) {
            // SIGTERM.
        } finally {
            closed.complete(null);
        }
    }
}
